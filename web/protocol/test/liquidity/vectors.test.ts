// The same amounts as the exchange, from which Python has written vectors.json.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decode, encode, hex, Signed, unhex } from "../../src/codec.ts";
import { type MarketDepthView, Network, readGenesis, type SpotMarket } from "../../src/index.ts";
import {
  bestQuote,
  conversionOf,
  impactPpm,
  planBalancedDeposit,
  planDeposit,
  rootAt,
  tickAt,
  type Venue,
  valueIn,
  without,
} from "../../src/liquidity/index.ts";
import { venueOf } from "../../src/liquidity/venues.ts";
import vectors from "./vectors.json" with { type: "json" };

const network = new Network(readGenesis(vectors.network.genesis), { markets: [] }, { markets: [] });
const venues = vectors.depths.map((depth) =>
  venueOf(network.market(depth.id) as SpotMarket, depth as MarketDepthView),
);
const first = venues[0] as Venue;
const SALE = { from: 0, to: 1, units: 10n ** 7n, isExactOutput: false };

test("a genesis that names its pools' fees has Python's id", () => {
  assert.equal(network.id, vectors.network.network);
});

test("pool ticks have Python's roots and bytes", () => {
  for (const { tick, root, wire } of vectors.ticks) {
    assert.equal(rootAt(tick), BigInt(root));
    assert.ok(tickAt(BigInt(root)) === tick && tickAt(rootAt(tick + 1) - 1n) === tick);
    assert.equal(hex(encode(new Signed(tick))), wire);
    assert.deepEqual(decode(unhex(wire)), tick < 0 ? new Signed(tick) : tick);
  }
});

test("each order of a conversion is quoted to the unit, or refused as by the exchange", () => {
  for (const { legs, ...request } of vectors.conversions) {
    const quote = bestQuote(venues, { ...request, units: BigInt(request.units) });
    const found = quote?.legs.map(({ given, got }) => [Number(given), Number(got)]);
    assert.deepEqual(found ?? null, legs, JSON.stringify(request));
  }
});

test("a position is planned to the unit", () => {
  for (const { action, liquidity, cost } of vectors.positions) {
    const funds = { base: BigInt(action.base), quote: BigInt(action.quote) };
    const request = { range: action, funds, price: action.lowest, slippagePpm: 0 };
    const plan = planDeposit(venues[action.market] as Venue, request);
    assert.deepEqual(
      [plan.liquidity, plan.cost.base, plan.cost.quote],
      [liquidity, ...cost].map(BigInt),
    );
  }
});

test("without its positions a curve is empty", () => {
  let { curve } = first;
  for (const { action, liquidity } of vectors.positions) {
    if (action.market === first.market.id) curve = without(curve, action, BigInt(liquidity));
  }
  assert.deepEqual([curve.point.liquidity, curve.bounds], [0n, []]);
});

test("of two routes the better one is taken, for an exact input and output", () => {
  const free = { ...first, takerPpm: 0 };
  for (const isExactOutput of [false, true]) {
    assert.equal(bestQuote([first, free, first], { ...SALE, isExactOutput })?.legs[0]?.venue, free);
  }
});

test("price impact is against the first lot, and slippage against the quote", () => {
  const curve = { ...first.curve, bounds: [], point: { ...first.curve.point, liquidity: 0n } };
  const book: Venue = {
    ...first,
    curve,
    takerPpm: 0,
    bids: [
      [1_000, 500],
      [800, 500],
    ],
  };
  const quote = bestQuote([book], SALE);
  assert.ok(quote);
  assert.equal(impactPpm(quote.legs), 100_000);
  assert.equal(conversionOf(quote, 10_000).get, 891_000n);
});

test("nearly all of one token goes into a position, and never more than is given", () => {
  for (const token of ["base", "quote"] as const) {
    const funds = { base: 0n, quote: 0n, [token]: 10n ** 7n };
    const request = { range: { lower: -3_000, upper: 600 }, funds, slippagePpm: 1_000 };
    const { swap, provision, cost, root } = planBalancedDeposit(first, request);
    assert.equal(BigInt(swap?.conversion.give ?? 0) + provision[token], funds[token]);
    assert.ok(valueIn(token, cost, root) > 9_800_000n);
  }
});
