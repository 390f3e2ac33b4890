import assert from "node:assert/strict";
import { test } from "node:test";
import { Grid, type MarginView } from "@outcry/protocol";
import { leverageCosts, type Setting } from "./costs.ts";
import { liquidationAfter, type Stake } from "./margin/leverage.ts";
import { conflictIn, type Draft, EMPTY, inForce, judge, partOfMost, sizeFor } from "./ticket.ts";

const USD = 1_000_000n;
const XOM = 100_000_000n;
const SPOT: Setting = {
  grid: new Grid({ lotUnits: 1_000_000, baseDecimals: 8, tickUnits: 1, quoteDecimals: 6 }),
  quoteDecimals: 6,
  backing: 0n,
  offers: [
    [10_000, 500],
    [10_500, 500],
    [20_000, 100_000],
  ],
  ...{ reference: 10_000, makerPpm: 1_000, takerPpm: 2_000, stake: null },
  free: { base: 20n * XOM + 5n, quote: 100n * USD },
};
const STAKE: Stake = {
  terms: {
    ...{ symbol: "BTC-PERP", tick_units: 100, collateral: null },
    tiers: [
      { from_units: 0, initial_ppm: 10_000 },
      { from_units: 50_000_000_000, initial_ppm: 20_000 },
    ],
  },
  ...{ mark: 600_000, free: 0n, position: 0, open: { buy: 0, sell: 0 }, leverage: 20, chosen: 10 },
};

function perpetual(stake: Partial<Stake> = {}): Setting {
  return {
    grid: new Grid({ lotUnits: 1, baseDecimals: 3, tickUnits: 100, quoteDecimals: 6 }),
    quoteDecimals: 6,
    backing: 0n,
    offers: [[600_000, 1_000_000]],
    ...{ reference: 600_000, makerPpm: 500, takerPpm: 1_500, stake: { ...STAKE, ...stake } },
    free: { base: 0n, quote: 1_000n * USD },
  };
}

function drafted(some: Partial<Draft>, setting: Setting): Draft {
  const can = { isPerpetual: setting.stake !== null };
  return inForce({ ...EMPTY, hasMore: true, ...some }, can);
}

const judged = (some: Partial<Draft>, setting = SPOT) => judge(drafted(some, setting), setting);
const most = (some: Partial<Draft>, setting = SPOT) =>
  partOfMost(100, drafted(some, setting), setting);

test("what trades at once costs the book's prices and a taker's fee, the rest a maker's", () => {
  const costs = judged({ price: "1.02", size: "8" }).ticket?.costs;
  assert.equal(costs?.total, 5n * USD + 3_060_000n);
  assert.equal(costs?.fee, (5n * XOM) / 500n + (3n * XOM) / 1_000n);
});

test("an order at the market has a limit one percent beyond the last offer that it needs", () => {
  const { ticket } = judged({ type: "market", size: "6" });
  assert.deepEqual([ticket?.price, ticket?.lifetime], [10_605, "ioc"]);
  assert.equal(judged({ type: "market", size: "6" }, { ...SPOT, offers: [] }).obstacle, "noOffers");
});

test("a purchase at the market gives up slippage before it lacks money", () => {
  const { ticket, obstacle } = judged({ type: "market", size: "50" });
  assert.deepEqual([ticket?.price, obstacle], [20_000, null]);
  assert.equal(judged({ type: "market", size: "50.01" }).obstacle, "funds");
});

test("all that can be afforded can be sent, and one lot more cannot", () => {
  assert.equal(most({ price: "0.9999" }), 10_001);
  assert.equal(judged({ price: "0.9999", size: "100.01" }).obstacle, null);
  assert.equal(judged({ price: "0.9999", size: "100.02" }).ticket?.costs.missing, 9_998n);
  assert.equal(most({ side: "sell", price: "3" }), 2_000);
  assert.equal(most({ type: "market" }, { ...SPOT, offers: [[10_000, 300]] }), 300);
  assert.equal(most({ price: "" }), null);
});

test("a number that is off the grid, zero or nonsense makes no order", () => {
  for (const size of ["1.005", "0", "-1", "1e3", ""]) {
    assert.deepEqual(judged({ price: "1", size }), { obstacle: null, unread: "size" });
  }
  assert.equal(judged({ price: "1", size: "1", stopLoss: "x" }).unread, "stopLoss");
});

test("options count also while they are folded away", () => {
  const more = { price: "0.9", size: "1", trigger: "0.95", lifetime: "ioc" } as const;
  assert.equal(judged(more).ticket?.kind, "stop");
  assert.equal(judged({ ...more, hasMore: false }).ticket?.kind, "stop");
});

test("an option that the order cannot have is a conflict, and is not dropped", () => {
  const conflict = (some: Partial<Draft>, isIsolated = false) =>
    conflictIn(drafted(some, perpetual()), { isIsolated });
  assert.equal(conflict({ trigger: "1" }), null);
  assert.equal(conflict({ stopLoss: "1" }, true), null);
  assert.equal(conflict({ trigger: "1" }, true), "isolatedTrigger");
  assert.equal(conflict({ stopLoss: "1", trigger: "2" }), "excludedExits");
  assert.equal(conflict({ takeProfit: "1", reduceOnly: true }), "excludedExits");
});

test("where no band limits a stop at the market, its limit is a tenth beyond its trigger", () => {
  const unbanded = { ...SPOT, needsStopLimit: true };
  const stop = { type: "market", size: "1", trigger: "0.9" } as const;
  assert.equal(judged({ ...stop, side: "sell" }, unbanded).ticket?.price, 8_100);
  assert.equal(judged({ ...stop, trigger: "2" }, unbanded).ticket?.price, 22_000);
  const bracket = { price: "1", size: "1", stopLoss: "0.5" };
  assert.equal(judged(bracket, unbanded).ticket?.stopLossLimit, 4_500);
});

test("a trigger waits in the direction in which it lies, and a stop's sale is reduce-only", () => {
  const selling = (trigger: string) =>
    judged({ side: "sell", type: "market", size: "30", trigger });
  const { ticket, obstacle } = selling("0.9");
  assert.deepEqual([ticket?.when, ticket?.price, ticket?.reduceOnly], ["falls", 0, true]);
  assert.equal(obstacle, null);
  assert.equal(selling("1.1").ticket?.when, "rises");
  assert.equal(selling("1").obstacle, "triggerReached");
});

test("a stop that the market passes before it is sent does not turn round", () => {
  const stop = { side: "sell", type: "market", size: "1", trigger: "0.95" } as const;
  const at = (reference: number) => judged({ ...stop, typedAt: 10_000 }, { ...SPOT, reference });
  assert.deepEqual([at(9_600).ticket?.when, at(9_600).obstacle], ["falls", null]);
  assert.equal(at(9_400).obstacle, "triggerReached");
});

test("a stop-loss that would go off as soon as its entry has traded is not sent", () => {
  const through = { price: "1.04", size: "1" };
  assert.equal(judged({ ...through, stopLoss: "1.02" }).obstacle, "stopLossReached");
  assert.equal(judged({ ...through, stopLoss: "0.99" }).obstacle, null);
  const order = { type: "market", size: "0.01", stopLoss: "59950" } as const;
  const marked = (mark: number) => judged(order, { ...perpetual({ mark }), reference: mark });
  assert.equal(marked(599_000).obstacle, "stopLossReached");
  assert.equal(marked(599_900).obstacle, null);
});

test("orders that the exchange would refuse are not sent", () => {
  const bid = { price: "0.9", size: "1" };
  assert.equal(judged({ ...bid, price: "1", lifetime: "post_only" }).obstacle, "wouldTrade");
  assert.equal(judged({ ...bid, takeProfit: "0.9" }).obstacle, "takeProfitSide");
  assert.equal(judged({ ...bid, stopLoss: "0.95" }).obstacle, "stopLossSide");
  assert.equal(judged({ ...bid, takeProfit: "1", stopLoss: "0.8" }).obstacle, null);
  assert.equal(judged({ ...bid, reduceOnly: true }, perpetual()).obstacle, "noPosition");
});

test("an order with leverage brings its margin and its fee along, with some to spare", () => {
  const order = { price: "60000", size: "0.1" };
  const costs = judged(order, perpetual()).ticket?.costs;
  assert.deepEqual([costs?.margin, costs?.fee], [600n * USD, 9n * USD]);
  assert.equal(costs?.topUp, (600n + 9n + 30n + 6n) * USD);
  assert.equal(judged(order, perpetual({ free: 645n * USD })).ticket?.costs.topUp, 0n);
  assert.equal(judged(order, perpetual({ chosen: 5 })).ticket?.costs.missing, 209n * USD);
});

test("the whole balance goes with an order that opens, and not with one that closes", () => {
  const whole = { ...perpetual({ position: -10 }), backing: 1_000n * USD };
  assert.equal(judged({ price: "60000", size: "0.02" }, whole).ticket?.costs.topUp, 1_000n * USD);
  assert.equal(judged({ price: "60000", size: "0.01" }, whole).ticket?.costs.topUp, 0n);
});

test("a lower leverage brings its margin along, and a higher one needs none", () => {
  const long = { ...STAKE, position: 100, free: -5n * USD };
  assert.deepEqual(leverageCosts(long, 1_000n * USD), { topUp: 320n * USD, missing: 0n });
  assert.equal(leverageCosts(long, 100n * USD).missing, 205n * USD);
  assert.deepEqual(leverageCosts({ ...long, chosen: 50 }, 0n), { topUp: 0n, missing: 0n });
});

test("a size in dollars is the most lots that cost no more", () => {
  const lots = (some: Partial<Draft>) => judged({ sizeIn: "quote", ...some }).ticket?.size;
  assert.equal(lots({ price: "0.3", size: "10" }), 3_333);
  assert.equal(lots({ type: "market", size: "7.11" }), 700);
  assert.equal(lots({ type: "market", trigger: "2", size: "10" }), 500);
  assert.equal(lots({ price: "0.3", size: "0.002" }), undefined);
  assert.equal(sizeFor(700, drafted({ sizeIn: "quote", type: "market" }, SPOT), SPOT), "7.1");
});

test("the tiers ask for more margin than the highest leverage", () => {
  const costs = judged({ price: "60000", size: "1" }, perpetual({ chosen: 100 })).ticket?.costs;
  assert.equal(costs?.margin, 700n * USD);
});

test("closing needs no margin, and counts towards the most that can be traded", () => {
  const short = perpetual({ position: -100, leverage: 10 });
  assert.equal(judged({ price: "60000", size: "0.1" }, short).ticket?.costs.topUp, 0n);
  assert.equal(most({ price: "60000", reduceOnly: true }, short), 100);
  assert.equal(most({ price: "60000" }, perpetual()), 155);
  assert.equal(most({ price: "60000" }, short), 350);
});

test("the liquidation price counts the order, its fee, and money that is yet to come", () => {
  // As in docs/trading/perpetuals.md: 1 BTC from 60,000 with 810 USD is liquidated above 59,500.
  const after = (lots: number, usd: bigint, margin?: MarginView) =>
    liquidationAfter(margin, STAKE, { lots, cash: (usd - 60n * BigInt(lots)) * USD });
  assert.equal(after(1_000, 810n), 595_353);
  assert.equal(after(-1_000, 810n), 604_555);
  assert.equal(after(1_000, 70_000n), null);
  const half = {
    ...{ equity: 810_000_000, maintenance: 150_000_000, collateral: [] },
    positions: [{ market: "BTC-PERP", size: 500, mark: 600_000 }],
  } as unknown as MarginView;
  assert.equal(after(500, 0n, half), 595_353);
  assert.equal(after(-1_500, 0n, half), 604_555);
  assert.equal(after(-500, 0n, half), null);
});
