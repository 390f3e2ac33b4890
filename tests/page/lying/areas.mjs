// Does what the forms of web/src do, on behalf of test_areas.py.
// The user reads what a form would show, and goes on only if that is what it wants.

import * as outcry from "../../../web/protocol/src/index.ts";
import { bestQuote, conversionOf } from "../../../web/protocol/src/liquidity/index.ts";
import { checkedListing } from "../../../web/protocol/src/shop/index.ts";
import { expect, serve, sum } from "./tab.mjs";

const { encoders, queries } = outcry;
const SLIPPAGE_PPM = 5_000;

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
  async step(page, number, sender, name, refund) {
    const view = await queries.marketplace.purchase(page.api, { number });
    expect(!refund || view.token === "USD");
    const action = encoders[name](number, refund && sum(page, refund, view.token));
    await (await page.load("shop/sending.ts"))[sender]([action]);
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
  async stake(page, _made, change, operator) {
    const units = sum(page, "500", "XOM");
    const action = encoders[change](outcry.addressBytes(operator), units);
    const cost = change === "delegate" ? [page.network.token("XOM"), units] : undefined;
    const outcome = await (await page.load("staking/sending.ts")).send(action, cost);
    if (outcome !== "executed") throw new Error(outcome);
  },
  async margin(page, _made, name) {
    const { margins, refreshMargins } = await page.load("orders/margin/margins.ts");
    await refreshMargins();
    const adjust = (await page.load("orders/margin/adjusting.ts"))[name];
    await adjust(margins.peek().at(-1), page.network.token("USD"), sum(page, "100", "USD"));
  },
};

await serve(CALLS);
