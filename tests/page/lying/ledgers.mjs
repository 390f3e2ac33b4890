// Does what the forms for private notes, proven markets and other chains do.
// A browser keeps their journals and the proving keys in IndexedDB; here they are in memory.

import * as crosschain from "../../../web/protocol/src/crosschain/index.ts";
import { encoders, pause, queries } from "../../../web/protocol/src/index.ts";
import * as notes from "../../../web/protocol/src/notes/index.ts";
import { limitAmounts, placeProven } from "../../../web/protocol/src/states/index.ts";
import { developmentWallet } from "../../../web/protocol/src/vault/development.ts";
import { readOnly } from "../../../web/protocol/src/vault/index.ts";
import { expect, serve, sum } from "./tab.mjs";

const [keys, records, swaps] = [new Map(), new Map(), new Map()];
let provingKeys;
const store = {
  get: async (name) => records.get(name),
  put: async (name, value) => void records.set(name, value),
  swap: async (name, expected, value) => records.get(name) === expected && !!records.set(name, value),
};

async function privateWallet({ api, network, account }) {
  await notes.loadKernel();
  if (!keys.has(account)) keys.set(account, notes.SpendingKey.create());
  const holdings = new notes.Holdings(api, network, keys.get(account), store);
  const fetchKeys = holdings.provingKeys.bind(holdings);
  holdings.provingKeys = async (onStage) => (provingKeys ??= await fetchKeys(onStage));
  return { ...(await holdings.newest()), holdings, journal: await notes.readJournal(holdings) };
}

/** The user wants at least 95 of the other side's dollars for 100 of its own. */
async function beginSwap(page, direction, { id, assets }) {
  const { api, network, account, provider } = page;
  const [token, asset] = [network.token("USD"), assets.find((one) => one.token === "USD")];
  const route = { direction, token: token.id, chain: `eip155:${id}`, asset: asset.address };
  const quotes = crosschain.quotesFor(route, await queries.crosschain.solvers(api, {}), network.idBytes);
  const [offer] = crosschain.offersFor(quotes, sum(page, "100", "USD"));
  expect(offer?.received >= sum(page, "95", "USD"));
  const terms = crosschain.termsOf(offer, account);
  const share = await crosschain.KeyShare.derive(provider, network.idBytes, terms);
  const request = await share.request(provider, network.chainId, token);
  return { id: share.lockId, terms, scalar: share.scalar, request, paying: "unsigned" };
}

const CALLS = {
  async shield(page) {
    const wallet = await privateWallet(page);
    const amount = { token: page.network.token("USD").id, units: sum(page, "100", "USD") };
    const sealed = notes.sealShielding(wallet.holdings.key);
    const action = encoders.shield(amount.token, amount.units, ...sealed);
    const { byAccount } = await page.load("notes/proposals.ts");
    await byAccount(wallet, action, [amount], { kind: "shield", facts: [] }).run(() => {});
  },
  /** The user sends 10 USD, or finishes the transaction that the page shows as open. */
  async pay(page, to) {
    const wallet = await privateWallet(page);
    const { holdings, journal } = wallet;
    if (journal.pending) return notes.send(holdings, { journal, pending: journal.pending });
    const amount = { token: page.network.token("USD").id, size: sum(page, "10", "USD") };
    const order = { kind: "pay", ...amount, payee: notes.readAddress(to), memo: "" };
    const { byProof } = await page.load("notes/proposals.ts");
    await (await byProof(wallet, order)).run(() => {});
  },
  /** The user wants at least 0.99 XOM for 1.05 USD. */
  async order(page) {
    const { markets } = await (await page.load("proven/terms.ts")).readTerms();
    const [{ base, quote, grid }] = markets;
    const amounts = limitAmounts(markets[0], "buy", grid.ticks("1.05").value, grid.lots("1").value);
    expect(quote.symbol === "USD" && amounts.most <= sum(page, "1.05", "USD"));
    expect(base.symbol === "XOM" && amounts.least >= sum(page, "0.99", "XOM"));
    const owner = (await page.load("account/owner.ts")).presentOwner();
    const { sign } = await page.load("proven/signing.ts");
    const { consent } = await sign(owner, [base, quote], amounts, 60);
    await (await page.load("orders/sending.ts")).carryOut([placeProven(consent)], owner.account);
  },
  /** The user moves 50 USD out of the proven ledger, or sends the stored move again. */
  async leave(page) {
    const { sendPayment, startMove } = await page.load("proven/moving.ts");
    const stored = (await page.load("proven/moves.ts")).move.peek();
    if (stored) return sendPayment(stored);
    const { tokens } = await (await page.load("proven/terms.ts")).readTerms();
    const token = tokens.find(({ symbol }) => symbol === "USD");
    await startMove("proven", token, sum(page, "50", "USD"));
  },
  /** Begin a swap or continue the stored one, for so many steps at most. */
  async swap(page, direction, settings, steps) {
    const { api, network, account, secret, trader } = page;
    if (!swaps.has(account)) swaps.set(account, await beginSwap(page, direction, settings));
    const record = swaps.get(account);
    const journal = async (change) => ({ ...Object.assign(record, change(record)) });
    const share = new crosschain.KeyShare(network.idBytes, record.terms, record.scalar);
    const wallet = developmentWallet(secret, settings.id, readOnly(settings.endpoints[0]));
    const chain = new crosschain.OtherChain(settings, wallet);
    const nodes = new crosschain.SwapNodes(api, network, share);
    const runner = new crosschain.SwapRunner(share, journal, nodes, chain);
    let progress;
    for (let left = steps; left > 0; left--, await pause(250)) {
      progress = await runner.step(trader).catch((error) => ({ stage: error }));
      if (progress.outcome) break;
      if (progress.need === "payment") await runner.pay();
    }
    if (progress.outcome !== "completed") throw progress.outcome ?? progress.stage;
  },
};

await serve(CALLS);
