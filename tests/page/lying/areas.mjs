// Does what the forms of web/src do, on behalf of test_areas.py.
// The user reads what a form would show, and goes on only if that is what it wants.

import * as outcry from "../../../web/protocol/src/index.ts";
import { bestQuote, conversionOf } from "../../../web/protocol/src/liquidity/index.ts";
import { checkedListing, packBundle } from "../../../web/protocol/src/shop/index.ts";
import { expect, leaveBy, serve, sum } from "./tab.mjs";

const { encoders, queries } = outcry;
const SLIPPAGE_PPM = 5_000;
const LEVELS = ["price", "trigger", "takeProfit", "stopLoss"];

async function conversion({ load, network }, from, to, request) {
  const venues = await (await load("liquidity/pools.ts")).readOwnVenues();
  const ends = { from: network.token(from).id, to: network.token(to).id };
  return conversionOf(bestQuote(venues, { ...ends, ...request }), SLIPPAGE_PPM);
}

async function positionOf({ load, account }) {
  const [position] = await (await load("liquidity/pools.ts")).readPositions(account);
  expect(position);
  return position;
}

async function lastMargin({ load }) {
  await (await load("orders/sending.ts")).refreshFunds();
  return (await load("orders/margin/margins.ts")).margins.peek().at(-1);
}

/** The user accepts pool prices within 1% of the true one. */
async function deposit(page, entered, moved) {
  const market = page.network.market("ETH-USD");
  const pool = await (await page.load("liquidity/pools.ts")).readPool(market);
  const { BLANK, actionsOf, planOf } = await page.load("liquidity/draft.ts");
  const draft = { ...BLANK, bounds: { lower: "2500", upper: "3500" }, token: "quote", ...entered };
  const { deposit, funds, obstacle } = planOf(pool, draft, SLIPPAGE_PPM, moved);
  const isFair = (ticks) => Math.abs(market.grid.price(ticks) / 3_000 - 1) < 0.01;
  expect(!obstacle && [deposit.provision.lowest, deposit.provision.highest].every(isFair));
  const { leg } = deposit.swap ?? {};
  const worth = (units, { symbol }) => Number(units) / Number(sum(page, "1", symbol));
  const dollars = (units, token) => worth(units, token) * (token === market.base ? 3_000 : 1);
  expect(!leg || dollars(leg.got, leg.to) > 0.98 * dollars(leg.given, leg.from));
  const spending = moved ? [] : ["base", "quote"].map((token) => [market[token], funds[token]]);
  const { send } = await page.load("liquidity/sending.ts");
  await send(actionsOf(deposit, moved, draft.increased?.number), spending);
}

/** The user pays at most 60 XOM for storage or a service. */
async function tariffOf(page, feeOf) {
  const tariff = await (await page.load("shop/selling/tariff.ts")).readTariff();
  const fee = feeOf(tariff, (await page.load("app/pricing.ts")).feeMax);
  expect(tariff.stake.symbol === "XOM" && fee <= sum(page, "60", "XOM"));
  return { tariff, fee };
}

async function sendInShop(page, action, sender = "send") {
  await (await page.load("shop/sending.ts"))[sender]([action]);
}

const CALLS = {
  confirm: ({ network }, symbol) => network.pins.confirm(network.market(symbol)),
  /** The user wants one piece for 25 USD, or for 26 XOM at most. */
  async buy(page, number, symbol) {
    const { api, network, load, account } = page;
    const { newestPurchase, pendingPayment } = await load("shop/listing/pending.ts");
    const view = await queries.marketplace.listing(api, { number });
    expect(!pendingPayment(account, view.number).peek());
    expect(!(await newestPurchase(account, view.number)));
    const total = BigInt(view.variants[0].price);
    expect(view.token === "USD" && total === sum(page, "25", "USD"));
    const wanted = { units: total, isExactOutput: true };
    const converted = symbol === "USD" ? null : await conversion(page, symbol, "USD", wanted);
    expect(!converted || converted.give <= sum(page, "26", symbol));
    const item = { view, document: checkedListing(api, view), variant: 0, quantity: 1 };
    const choices = { shipping: 0, arbiter: "", address: "", country: "", message: "", after: 0 };
    const order = { ...item, ...choices, total, conversion: converted };
    const { pay } = await load("shop/listing/paying.ts");
    await pay(order, [[network.token(symbol), converted?.give ?? total]]);
  },
  /** The listing's view follows the stored payment, and throws while that is under way. */
  async follow({ load, account }, number) {
    const { followPayment, pendingPayment } = await load("shop/listing/pending.ts");
    await followPayment(account, number);
    if (pendingPayment(account, number).peek()) throw new Error("under way");
  },
  async step(page, number, sender, name, refund) {
    const view = await queries.marketplace.purchase(page.api, { number });
    expect(!refund || view.token === "USD");
    await sendInShop(page, encoders[name](number, refund && sum(page, refund, view.token)), sender);
  },
  async ship(page, number) {
    const view = await queries.marketplace.purchase(page.api, { number });
    expect(view.number === number);
    const { shipping } = await page.load("shop/purchases/delivering.ts");
    await sendInShop(page, await shipping(view, "It is on its way", [], 0n));
  },
  /** A new listing, or a change of the one with this number. */
  async publish(page, number) {
    const { costOf, emptyDraft } = await page.load("shop/selling/draft.ts");
    const { draftOf, publish } = await page.load("shop/selling/publishing.ts");
    const { tariff } = await tariffOf(page, () => 0n);
    const variants = [{ name: "", price: "25", stock: "5", place: -1 }];
    const before = number ? await draftOf(number, tariff) : emptyDraft();
    const draft = { ...before, title: "Plans", kind: "digital", variants };
    const { storage, premium } = costOf(draft, tariff);
    expect(draft.token === "USD" && storage + premium <= sum(page, "60", "XOM"));
    await publish(draft, tariff);
  },
  listing: (page, number, name) => sendInShop(page, encoders[name](number)),
  async feature(page, number) {
    const costOf = ({ table }) => Number(table.featured_min);
    const { tariff, fee } = await tariffOf(page, (all, feeMax) => feeMax(all, costOf(all)));
    await sendInShop(page, encoders.bidForPlacement(number, costOf(tariff), fee));
  },
  async profile(page) {
    const { store } = await page.load("shop/sending.ts");
    await sendInShop(page, encoders.setProfile(await store(packBundle({ about: "Lamps" }).content)));
  },
  arbitrate: (page) =>
    sendInShop(page, encoders.setArbiter(sum(page, "100", "XOM"), 20_000, ["en"]), "sendPaying"),
  retire: (page) => sendInShop(page, encoders.retireArbiter()),
  async subscribe(page) {
    const { tariff } = await tariffOf(page, (all, feeMax) => feeMax(all, all.table.premium_chat));
    await (await page.load("calls/subscriptions.ts")).buyMonth(tariff, "premium_chat");
  },
  /** A bid for seized ETH; one of 0 ends it. */
  async bid(page, _made, amount) {
    const [lent, pledged] = ["USD", "ETH"].map((symbol) => page.network.token(symbol));
    const action = outcry.bidForPledges(pledged.id, 30_000, sum(page, amount, lent.symbol));
    await (await page.load("orders/sending.ts")).carryOut([action], page.account);
  },
  /** The user wants at least 0.196 ETH for 600 USD. */
  async swap(page) {
    const quoted = await conversion(page, "USD", "ETH", { units: sum(page, "600", "USD") });
    expect(quoted.get >= sum(page, "0.196", "ETH"));
    const { send } = await page.load("liquidity/sending.ts");
    await send([outcry.convert(quoted)], [[page.network.token("USD"), quoted.give]]);
  },
  add: (page, _made, isAlone) => deposit(page, { amount: "3000", isAlone }),
  increase: async (page) =>
    deposit(page, { amount: "3000", isAlone: true, increased: await positionOf(page) }),
  move: async (page) => deposit(page, {}, await positionOf(page)),
  async resize(page, _made, name, ...given) {
    const action = outcry[name]((await positionOf(page)).number, ...given);
    await (await page.load("liquidity/sending.ts")).send([action]);
  },
  async bet(page, outcome, side, price) {
    const action = outcry.placeOutcome({ outcome, side, answer: "yes", price, size: 10 });
    const cost = side === "buy" ? sum(page, "10", "USD") : 0n;
    await (await page.load("outcomes/sending.ts")).send(action, page.network.token("USD"), cost);
  },
  async unbet(page, outcome) {
    const { orders } = await queries.outcomes.account(page.api, { address: page.account });
    const action = encoders.cancelOutcome(outcome, BigInt(orders[0].order));
    await (await page.load("outcomes/sending.ts")).send(action, page.network.token("USD"));
  },
  /** The user pays at most 100 USD for a market on the index of ETH. */
  async ask(page, atMs) {
    const terms = await queries.outcomes.terms(page.api);
    const [token, fee] = [page.network.token("USD"), BigInt(terms.opening_fee_units)];
    expect(fee <= sum(page, "100", "USD"));
    const target = 50_000 + Number(BigInt(page.account) % 1_000_000n); // no two markets are equal
    const action = encoders.openIndexOutcome(page.network.market("ETH-PERP").id, atMs, target, fee);
    await (await page.load("outcomes/sending.ts")).send(action, token, fee);
  },
  async stake(page, _made, change, operator) {
    const units = sum(page, "500", "XOM");
    const action = encoders[change](outcry.addressBytes(operator), units);
    const cost = change === "delegate" ? [page.network.token("XOM"), units] : undefined;
    const outcome = await (await page.load("staking/sending.ts")).send(action, cost);
    if (outcome !== "executed") throw new Error(outcome);
  },
  async margin(page, _made, name) {
    const adjust = (await page.load("orders/margin/adjusting.ts"))[name];
    await adjust(await lastMargin(page), page.network.token("USD"), sum(page, "100", "USD"));
  },
  async leverage(page, _made, chosen) {
    const [market, margin] = [page.network.market("ETH-PERP"), await lastMargin(page)];
    const stake = (await page.load("orders/setting.ts")).stakeIn(market, margin);
    const { mark } = await page.api.get(`/v1/perpetuals/${market.symbol}`);
    const { applyLeverage } = await page.load("orders/margin/adjusting.ts");
    await applyLeverage(market, margin, { ...stake, mark, chosen });
  },
  /** The user gives its position a stop loss at 2,000. */
  async protect(page) {
    const [listed, margin] = [page.network.market("ETH-PERP"), await lastMargin(page)];
    const position = { ...margin.positions[0], listed, margin };
    expect(position.size > 0);
    const { saveExits } = await page.load("orders/margin/ProtectDialog.tsx");
    await saveExits(position, [{ kind: "stop-loss", trigger: listed.grid.ticks("2000").value }]);
  },
  name: async ({ load, account }) => (await load("chat/Self.tsx")).rename(`n${account.slice(2, 12)}`),
  /** A limit order of the form with 2x leverage, with further fields of its ticket. */
  async order(page, _made, symbol, { isolates, ...more }) {
    const { account, load, network } = page;
    const market = network.market(symbol);
    const ticks = (text) => text && market.grid.ticks(text).value;
    const prices = Object.fromEntries(LEVELS.map((name) => [name, ticks(more[name])]));
    const topUp = market.kind === "perpetual" ? sum(page, "2000", "USD") : 0n;
    const size = market.grid.lots("1").value;
    const ticket = { side: "buy", lifetime: "gtc", size, costs: { topUp }, ...more, ...prices };
    const stake = { leverage: 20, chosen: 2 };
    const margin = topUp ? { stake, isolates } : null;
    const { opening } = await load("orders/composing.ts");
    const operations = opening(market, ticket, { account, clientId: "order" }, margin);
    await (await load("orders/sending.ts")).carryOutAll(operations);
  },
  /** The user moves its bid of 100 XOM at 0.40 to 0.50, or cancels it. */
  async change(page, _made, isCancelled) {
    const { orders } = await page.api.get(`/v1/accounts/${page.account}/orders`);
    const [market, number] = [page.network.market("XOM-USD"), orders[0].order];
    const { changing } = await page.load("orders/composing.ts");
    const [level, size] = [market.grid.ticks("0.5").value, market.grid.lots("100").value];
    const action = isCancelled
      ? outcry.cancel(market.id, number)
      : changing(market, { number, status: "open" }, level, size);
    await (await page.load("orders/sending.ts")).carryOut([action], page.account);
  },
  /** The user accepts a plan that costs at most 200 USD, and closes no position below 2,900. */
  async leave(page) {
    const plan = await (await page.load("leaving/plan.ts")).makePlan();
    const dollar = page.network.token("USD").id;
    const costs = plan.steps.flatMap(({ costs = [] }) => costs);
    expect(costs.every(({ token, units }) => token !== dollar || units <= sum(page, "200", "USD")));
    const limits = plan.steps.flatMap(({ title }) => title.match(/(?<=limit ).*/) ?? []);
    expect(limits.every((limit) => Number(limit.replace(/[^\d.]/g, "")) >= 2_900));
    const steps = plan.steps.filter(({ pays }) => pays === undefined); // this world has no vault
    await leaveBy(page, Object.assign(plan, { steps }));
  },
};

await serve(CALLS);
