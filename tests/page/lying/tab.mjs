// Runs the modules of web/src in Node.js, with as much of a browser as they need without views.

import { readFileSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { parseUnits } from "../../../web/protocol/src/index.ts";
import { developmentWallet } from "../../../web/protocol/src/vault/development.ts";
import { readOnly } from "../../../web/protocol/src/vault/index.ts";
import { receive, send } from "./channel.mjs";

const SOURCES = new URL("../../../web/src/", import.meta.url).href;
const { transformSync } = createRequire(SOURCES)("esbuild");
const SUBMISSION = /\/v1\/(envelopes|pool\/spends)/;
const JSX = { loader: "tsx", jsx: "automatic", jsxImportSource: "preact" };

const [later, now, request] = [setTimeout, Date.now, fetch];
const pause = () => new Promise((resume) => later(resume, 10));
globalThis.setInterval = () => 0; // nothing is kept warm

const stored = new Map();
const localStorage = { getItem: (name) => stored.get(name) ?? null, setItem: stored.set.bind(stored) };
const events = { addEventListener() {}, dispatchEvent() {} };
Object.assign(globalThis, events, { localStorage, window: globalThis });
// A failed start is shown in an element that it looks for, and a link saves a file.
globalThis.document = { ...events, querySelector: leave, createElement: () => ({ click() {} }) };

const compiled = new Map();
registerHooks({
  // Each tab has its own instance of these modules, which its number in their URLs tells apart.
  resolve(name, context, next) {
    const found = next(name, context);
    const isOwn = found.url.startsWith(SOURCES) && context.parentURL.startsWith(SOURCES);
    return isOwn ? { ...found, url: found.url + new URL(context.parentURL).search } : found;
  },
  load(url, context, next) {
    const [file] = url.split("?");
    if (!file.startsWith(SOURCES) || file.endsWith(".json")) return next(url, context);
    const compile = () => transformSync(readFileSync(new URL(file), "utf8"), JSX).code;
    if (!compiled.has(file)) compiled.set(file, file.endsWith(".css") ? "" : compile());
    return { format: "module", source: compiled.get(file), shortCircuit: true };
  },
});

let tabs = 0;

/** Make one of the `calls` for each message, in a new tab, and answer with what it has thrown. */
export async function serve(calls) {
  // In a browser an error in the background ends nothing.
  for (const event of ["uncaughtException", "unhandledRejection"]) process.on(event, () => {});
  for (let told = await receive(); told; told = await receive()) {
    send(await inTab(calls, told).then(() => "", describe));
  }
}

export const sum = ({ network }, amount, symbol) =>
  parseUnits(amount, network.token(symbol).decimals);

export function expect(isSo) {
  if (!isSo) throw new Error("the user declines");
}

/** Confirm a plan for withdrawing everything, and throw the problems of its steps. */
export async function leaveBy({ load }, plan) {
  const { carryOutPlan, running } = await load("leaving/running.ts");
  await carryOutPlan(plan);
  const problems = running.peek().problems.filter(Boolean);
  if (problems.length > 0) throw new Error(problems.join(" "));
}

/** Load the page from a node, connect the owner's wallet, and make a call once trading is on. */
async function inTab(calls, told) {
  const [tab, [name, ...given]] = [++tabs, told.call];
  navigate(told);
  const load = (path) => import(`${SOURCES}${path}?tab=${tab}`);
  const { api, network, stream } = await load("app/connection.ts");
  api.add = () => {}; // the liar stays the only node, although its directory names the honest one
  try {
    const provider = providerOf(told, network.chainId);
    await (await load("account/connecting.ts")).connect({ id: "test", provider });
    const { address, trader } = await load("account/session.ts");
    const { enableTrading } = await load("account/owner.ts");
    if (name === "enable") return await enableTrading();
    for (const until = now() + told.waitMs; !trader.peek(); await pause()) {
      if (now() > until) leave();
    }
    const owner = { account: address.peek(), secret: told.owner, provider, trader: trader.peek() };
    await calls[name]({ api, network, load, ...owner }, ...given);
  } finally {
    (await load("account/connecting.ts")).leave(); // which ends what this tab follows
    stream.close();
  }
}

/** Waiting for a node in doubt takes half a minute, so after a submission time runs at a `pace`. */
function navigate({ node, id, timeMs, pace }) {
  const [beganMs, start] = [now(), { nodes: [node], network: id, other_chains: [] }];
  let sentMs;
  Date.now = () => timeMs + now() - beganMs + (sentMs ? (now() - sentMs) * (pace - 1) : 0);
  globalThis.setTimeout = (work, ms, ...rest) => later(work, sentMs ? ms / pace : ms, ...rest);
  globalThis.fetch = async (url, options) => {
    if (SUBMISSION.test(url)) sentMs ??= now();
    return url === "start.json" ? Response.json(start) : request(url, options);
  };
  globalThis.location = new URL(node);
}

function describe(error) {
  return error.next ? `${error}; ${error.next}` : String(error);
}

function leave() {
  throw new Error("the page has not come up");
}

/** Without a chain's endpoint the wallet only signs. */
function providerOf({ owner: privateKey, evm }, chainId) {
  if (evm) return developmentWallet(privateKey, chainId, readOnly(evm));
  const chain = {
    async request({ method }) {
      if (method !== "eth_chainId") throw new Error("this wallet has no chain");
      return `0x${chainId.toString(16)}`;
    },
  };
  return developmentWallet(privateKey, chainId, chain);
}
