import assert from "node:assert/strict";
import { test } from "node:test";
import { checkActions, needSeal } from "../src/checks.ts";
import {
  encoders,
  isolate,
  leveraged,
  Network,
  type PerpetualView,
  place,
  placeOutcome,
  readGenesis,
  stop,
} from "../src/index.ts";
import vectors from "./vectors.json" with { type: "json" };

test("only the ways out of a position may go without a seal", () => {
  const perpetuals = { markets: [{ symbol: "BTC-PERP" } as PerpetualView] };
  const founding = readGenesis(vectors.networks[0]?.genesis);
  const network = new Network(founding, { markets: [] }, perpetuals);
  const needs = (symbol: string, reduceOnly: boolean) => {
    const market = network.market(symbol)?.id ?? -1;
    const order = { market, side: "sell", price: 0, size: 1, reduceOnly } as const;
    return [place(order), stop(order, { trigger: 9 })].map((one) => needSeal([one], network));
  };
  assert.deepEqual(needs("BTC-PERP", true), [false, false]);
  assert.deepEqual(needs("BTC-PERP", false), [true, true]);
  assert.deepEqual(needs("BTC-USD", true), [true, true]);
});

test("an order that brings its margin along is sealed and checked like any other", () => {
  const network = { market: () => ({ kind: "perpetual" }) } as unknown as Network;
  const order = { market: 0, side: "buy", price: 10, size: 1 } as const;
  const isolated = (trigger: number) =>
    isolate(order, 5, 2, [stop({ ...order, side: "sell", reduceOnly: true }, { trigger })]);
  assert.ok(needSeal([leveraged(place(order), 5, 2)], network));
  assert.ok(needSeal([isolated(9)], network));
  checkActions([isolated(9)], network);
  assert.throws(() => checkActions([isolated(0)], network), { code: "E101" });
});

test("an order on an outcome is sealed, and nothing that would be void is sent", () => {
  const network = {} as Network;
  const order = { outcome: 1, side: "buy", answer: "no", price: 99, size: 1 } as const;
  assert.ok(needSeal([placeOutcome(order)], network));
  assert.ok(!needSeal([placeOutcome({ ...order, side: "sell" })], network));
  checkActions([placeOutcome(order), encoders.openOutcome(1, -5, 0)], network);
  for (const wrong of [
    placeOutcome({ ...order, price: 100 }),
    placeOutcome({ ...order, size: 1_000_001 }),
    encoders.openOutcome(1, -(2n ** 53n), 0),
    encoders.openIndexOutcome(1, 2 ** 48, 1, 0),
    encoders.openIndexOutcome(1, 0, 2 ** 31, 0),
  ]) {
    assert.throws(() => checkActions([wrong], network), { code: "E101" });
  }
});
