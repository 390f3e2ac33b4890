// Does what the forms for private notes, proven markets and other chains do.
// A browser keeps their journals and the proving keys in IndexedDB; here they are in memory.

import * as crosschain from "../../../web/protocol/src/crosschain/index.ts";
import { addressBytes, encoders, pause, queries } from "../../../web/protocol/src/index.ts";
import * as notes from "../../../web/protocol/src/notes/index.ts";
import { limitAmounts, placeProven } from "../../../web/protocol/src/states/index.ts";
import { developmentWallet } from "../../../web/protocol/src/vault/development.ts";
import { readOnly } from "../../../web/protocol/src/vault/index.ts";
import { expect, leaveBy, serve, sum } from "./tab.mjs";

const FEE_MAX = { USD: 20, XOM: 20, ETH: 0.01, BTC: 0.001 }; // that the user accepts for one call
const SHARES = 200_000_000n;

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

/** Confirm a proposal, unless the page shows an open transaction: then the user finishes that. */
async function spend(page, propose) {
  const wallet = await privateWallet(page);
  const { holdings, journal } = wallet;
  if (journal.pending) return notes.send(holdings, { journal, pending: journal.pending });
  const proposal = await propose(wallet, (await page.load("notes/proposals.ts")).byProof);
  const fees = proposal.facts.find(({ name }) => name === "Fees").value.split(" + ");
  expect(fees.every((fee) => Number.parseFloat(fee) <= FEE_MAX[fee.split(" ").at(-1)]));
  await proposal.run(() => {});
}

/** The user takes a standard size of shares that is shown as worth at most 1,000 USD. */
async function fundOf(page, wallet) {
  const [[fund], [view]] = [wallet.scan.funds, (await queries.funds.funds(page.api)).funds];
  const { base, quote } = notes.offerFor(view, SHARES);
  expect(base <= sum(page, "500", "XOM") && quote <= sum(page, "500", "USD"));
  return [await page.load("notes/Funds.tsx"), { wallet, fund, view }];
}

/** Follow a transfer or a move for so many looks at most, and throw unless it is done by then. */
async function follow(looks, look, find) {
  let trouble = "";
  const isOpen = (one) => one && one.stage !== "done" && !one.failure;
  for (let left = looks; left > 0 && isOpen(find()); left--, await pause(250)) {
    trouble = await look(find()).then(() => "", String);
  }
  if (find()?.stage !== "done") throw new Error(find()?.failure || trouble || find()?.stage);
}

const CALLS = {
  async unlock({ account }, key) {
    await notes.loadKernel();
    keys.set(account, notes.SpendingKey.parse(key));
  },
  async shield(page) {
    const wallet = await privateWallet(page);
    const amount = { token: page.network.token("USD").id, units: sum(page, "100", "USD") };
    const sealed = notes.sealShielding(wallet.holdings.key);
    const action = encoders.shield(amount.token, amount.units, ...sealed);
    const { byAccount } = await page.load("notes/proposals.ts");
    await byAccount(wallet, action, [amount], { kind: "shield", facts: [] }).run(() => {});
  },
  /** The user sends 10 USD to a private address, or else to its own account. */
  pay(page, to) {
    const amount = { token: page.network.token("USD").id, size: sum(page, "10", "USD") };
    const target = to
      ? { kind: "pay", payee: notes.readAddress(to), memo: "" }
      : { kind: "withdraw", recipient: addressBytes(page.account) };
    return spend(page, (wallet, byProof) => byProof(wallet, { ...amount, ...target }));
  },
  /** What the planner of loans sends for the first position, whose collateral is ETH. */
  loan: (page, deed, amount) =>
    spend(page, async (wallet, byProof) => {
      const terms = await (await page.load("loans/LoansPage.tsx")).readTerms();
      const slot = terms.pledged.findIndex(({ symbol }) => symbol === "ETH");
      const wish = { deed, slot, amount, position: wallet.scan.positions[0] };
      const plan = (await page.load("loans/plan.ts")).planOf(wish, terms);
      expect(!plan.obstacle && !plan.problem);
      const { orderOf } = await page.load("notes/Loans.tsx");
      return byProof(wallet, orderOf(wallet, { wish, plan, terms }));
    }),
  shares: (page, how) =>
    spend(page, async (wallet, byProof) => {
      const [{ purchase, redemption, ticket }, context] = await fundOf(page, wallet);
      if (how === "ticket") return ticket(context, SHARES, 10, []);
      return how === "buy" ? byProof(wallet, purchase(context, SHARES)) : redemption(context, SHARES);
    }),
  async cancelTicket({ api, account, load }) {
    const [{ ticket }] = (await queries.funds.tickets(api, { address: account })).tickets;
    const { carryOut } = await load("orders/sending.ts");
    await carryOut([encoders.cancelTicket(BigInt(ticket))], account);
  },
  /** The user accepts a plan whose costs are small, with the private money if that is unlocked. */
  async leaveAll(page) {
    if (keys.has(page.account)) {
      (await page.load("notes/session.ts")).unlocked.value = (await privateWallet(page)).holdings;
      (await page.load("loans/own.ts")).isWalletOpen.value = true;
    }
    await page.load("account/following.ts");
    const plan = await (await page.load("leaving/plan.ts")).makePlan();
    for (const { token, units } of plan.steps.flatMap(({ costs = [] }) => costs)) {
      const { symbol } = page.network.token(token);
      expect(units <= sum(page, `${FEE_MAX[symbol]}`, symbol));
    }
    await leaveBy(page, plan);
  },
  /** The user withdraws 10 USD, unless that is under way, and claims it if the page asks. */
  async withdraw(page, looks) {
    const { claim, followWithdrawal, withdraw } = await page.load("account/withdrawals.ts");
    const { transfers, underWay } = await page.load("account/transfers.ts");
    const { vault } = (await page.load("account/owner.ts")).presentOwner();
    const [token, units] = [page.network.token("USD"), sum(page, "10", "USD")];
    if (underWay.peek().length === 0) await withdraw(token, units, () => {});
    const look = async (transfer) => {
      const { stage, expectedMs, transaction } = transfer;
      if (stage === "paying" && !("paying" in expectedMs) && !transaction) await claim(transfer);
      await followWithdrawal(transfer, vault);
    };
    await follow(looks, look, () => transfers.peek()[0]);
  },
  /** The user deposits 10 USD, unless that is under way, and waits for it. */
  async deposit(page, looks) {
    const { deposit, followDeposit } = await page.load("account/deposits.ts");
    const { transfers, underWay } = await page.load("account/transfers.ts");
    const { vault } = (await page.load("account/owner.ts")).presentOwner();
    const [token, units] = [page.network.token("USD"), sum(page, "10", "USD")];
    if (underWay.peek().length === 0) await deposit(token, units, () => {});
    const look = (transfer) => followDeposit(transfer, vault);
    await follow(looks, look, () => transfers.peek()[0]);
  },
  /** The user moves 50 USD from its wallet or its account into the proven ledger, or goes on. */
  async enter(page, source) {
    const { enter, startMove } = await page.load("proven/moving.ts");
    const { isUnderWay, move } = await page.load("proven/moves.ts");
    const { tokens } = await (await page.load("proven/terms.ts")).readTerms();
    const token = tokens.find(({ symbol }) => symbol === "USD");
    if (!isUnderWay(move.peek())) await startMove(source, token, sum(page, "50", "USD"));
    if (move.peek().stage === "in_wallet") await enter(move.peek());
  },
  /** Follow the stored move, and confirm its deposit when the page offers that. */
  async follow(page, looks) {
    const { followWithdrawal } = await page.load("account/withdrawals.ts");
    const { underWay } = await page.load("account/transfers.ts");
    const { vault } = (await page.load("account/owner.ts")).presentOwner();
    const { move } = await page.load("proven/moves.ts");
    await page.load("proven/following.ts");
    const look = async (one) => {
      for (const transfer of underWay.peek()) await followWithdrawal(transfer, vault);
      if (one.stage === "in_wallet") await (await page.load("proven/moving.ts")).enter(one);
    };
    await follow(looks, look, () => move.peek());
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
  async cancelOrders({ api, account, load }) {
    const { orders } = await queries.proven.orders(api, { address: account });
    await (await load("proven/activity.ts")).cancelOrders(orders);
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
