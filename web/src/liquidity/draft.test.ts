import assert from "node:assert/strict";
import { test } from "node:test";
import { Grid, type SpotMarket } from "@outcry/protocol";
import { curveOf, rootAt } from "@outcry/protocol/liquidity";
import { BLANK, type Draft, planOf } from "./draft.ts";
import type { Pool } from "./pools.ts";
import { boundIn, boundText } from "./ranges.ts";

const grid = new Grid({ lotUnits: 10_000, baseDecimals: 6, tickUnits: 1, quoteDecimals: 6 });
const market = {
  id: 0,
  grid,
  base: { id: 0, decimals: 6 },
  quote: { id: 1, decimals: 6 },
} as SpotMarket;
const DEEP = `${10n ** 21n}`;
const EMPTY = { liquidity: "0", bounds: [], positions: 0 };
const [ABOVE, WIDE] = [
  { lower: "1.1", upper: "1.2" },
  { lower: "0", upper: "∞" },
];

function plan(draft: Partial<Draft>, changes: object = {}, book: object = {}) {
  const view = {
    ...{ fee_ppm: 3_000, root: `${rootAt(0)}`, tick: 0, mean_tick: 0, liquidity: DEEP, cover: 1 },
    ...{ positions: 1, base_size_units: 10_000, quote_size_units: 10_000 },
    bounds: [
      [-600, DEEP],
      [600, `-${DEEP}`],
    ],
    ...changes,
  } as Pool["view"];
  const venue = {
    market,
    curve: curveOf(view),
    bids: [],
    asks: [],
    band: null,
    takerPpm: 0,
    ...book,
  };
  return planOf({ view, venue }, { ...BLANK, amount: "100", ...draft }, 5_000);
}

test("a bound that is shown reads as the same pool tick", () => {
  for (const tick of [-887_272, -300_001, -1, 0, 1, 23_027, 300_001, 887_272]) {
    assert.equal(boundIn(market, 1, boundText(market, tick)), tick);
  }
});

test("with two tokens the typed amount goes in whole, and nothing is swapped", () => {
  for (const token of ["base", "quote"] as const) {
    const { deposit, obstacle } = plan({ token, bounds: { lower: "0.7", upper: "1.1" } });
    assert.deepEqual(
      [deposit?.cost[token], deposit?.swap, obstacle],
      [10n ** 8n, undefined, undefined],
    );
  }
});

test("a first provider is offered the middle of the book, and accepts no other price", () => {
  const book = { bids: [[19_000, 1]], asks: [[21_000, 1]] };
  const { lowest, highest } = plan({}, EMPTY, book).deposit?.provision ?? {};
  assert.deepEqual([lowest, highest], [20_000, 20_000]);
  assert.equal(plan({ price: "2.2" }, EMPTY, book).obstacle, "price");
});

test("an option that the range hides is not sent", () => {
  const options = (bounds: Draft["bounds"]) => {
    const sent = plan({ bounds, isRangeOrder: true, wantsCover: true }).deposit?.provision;
    return [sent?.isRangeOrder, sent?.wantsCover];
  };
  assert.deepEqual(options(ABOVE), [true, false]);
  assert.deepEqual(options(WIDE), [false, true]);
});

test("what the exchange would refuse is named before anything is swapped", () => {
  const plans = {
    halted: plan({}, { halted: true }),
    price: plan({}, EMPTY),
    range: plan({ bounds: { lower: "1", upper: "1.001" } }),
    oneToken: plan({ bounds: ABOVE, token: "quote" }),
    noSwap: plan({ price: "1", isAlone: true }, EMPTY),
    small: plan({ amount: "9", isAlone: true }),
    fewLots: plan({ bounds: ABOVE, amount: "0.015", isRangeOrder: true }, { base_size_units: 1 }),
    coverRange: plan({ wantsCover: true }),
    coverMean: plan({ bounds: WIDE, wantsCover: true }, { mean_tick: 100 }),
  };
  assert.deepEqual(
    Object.values(plans).map(({ obstacle }) => obstacle),
    Object.keys(plans),
  );
});
