// Makes the page's calls with web/protocol, on behalf of test_protocol.py: one for each line of stdin.

import { createInterface } from "node:readline";
import { walletOf } from "../../../web/protocol/examples/wallet.mjs";
import * as outcry from "../../../web/protocol/src/index.ts";
import { accountWithName } from "../../../web/protocol/src/trust/accounts.ts";

// Waiting for a node in doubt takes half a minute, so time runs faster here. Nothing is kept warm.
const PACE = 100;
const [later, now] = [setTimeout, Date.now];
globalThis.setTimeout = (work, ms, ...rest) => later(work, ms / PACE, ...rest);
globalThis.setInterval = () => 0;

const units = (network, symbol, amount) => outcry.parseUnits(amount, network.token(symbol).decimals);

function order(network, symbol, price, size) {
  const { id, grid } = network.market(symbol);
  return { market: id, side: "buy", price: grid.ticks(price).value, size: grid.lots(size).value };
}

const ACTIONS = {
  order: ({ network }, symbol) => [outcry.place(order(network, symbol, "0.5", "10"))],
  position: ({ network }) => {
    const opening = outcry.place(order(network, "BTC-PERP", "58000", "0.001"));
    return [outcry.leveraged(opening, units(network, "USD", "50"), 2)];
  },
  swap: ({ network }) => {
    const [give, get] = [units(network, "USD", "10"), units(network, "XOM", "9")];
    const markets = [network.market("XOM-USD").id];
    return [outcry.convert({ token: network.token("USD").id, markets, give, get })];
  },
  margin: ({ network }) => [outcry.addMargin(network.token("USD").id, units(network, "USD", "10"))],
  pay: async ({ api, network }, name) => {
    const to = await accountWithName(api, network, name);
    return [outcry.pay(network.token("USD").id, units(network, "USD", "10"), to)];
  },
};

const CALLS = {
  confirm: async ({ network }, symbol) => network.pins.confirm(network.market(symbol)),
  authorize: ({ trader, wallet }, scope) => trader.authorize(wallet, { scope, days: 1 }),
  async withdraw({ api, network, wallet }) {
    const request = { owner: wallet.address, token: "USD", units: units(network, "USD", "10") };
    const signed = await outcry.signWithdrawal(api, network, wallet, request);
    await outcry.sendWithdrawal(api, network, signed);
  },
  async submit(surroundings, name, argument) {
    const { trader } = surroundings;
    await trader.outcome(await trader.submit(await ACTIONS[name](surroundings, argument)));
  },
};

const stored = new Map();
const storage = { getItem: (name) => stored.get(name) ?? null, setItem: stored.set.bind(stored) };

/** As a page that is loaded anew, in a browser that keeps its storage. */
async function carryOut({ node, id, owner, secret, call: [name, ...given] }) {
  const beganMs = now();
  Date.now = () => beganMs + (now() - beganMs) * PACE;
  const [api, wallet] = [new outcry.Api([node]), walletOf(owner)];
  const network = await outcry.Network.open(api, id, storage);
  const trader = await outcry.Trader.connect(api, network, wallet.address, outcry.unhex(secret));
  await CALLS[name]({ api, network, trader, wallet }, ...given);
}

for await (const line of createInterface({ input: process.stdin })) {
  const failure = await carryOut(JSON.parse(line)).then(() => "", String);
  console.log(JSON.stringify(failure));
}
