// A browser's wallet gives the keys and actions of Python: tests/page/states/vectors.py.

import assert from "node:assert/strict";
import { test } from "node:test";
import { needSeal } from "../../src/checks.ts";
import { encode, Grid, hex, type Network } from "../../src/index.ts";
import * as states from "../../src/states/index.ts";
import { developmentWallet } from "../../src/vault/development.ts";
import vectors from "./vectors.json" with { type: "json" };

const RANK = (0xffffffn << 32n) + 9n;
const domain = states.stateDomain(1337, { blocks: `0x${"bb".repeat(20)}`, state: 3n });
const wallet = developmentWallet(`0x${"07".repeat(32)}`, 1337, { request: async () => "0x539" });
const keys = await states.OwnerKeys.unlock(wallet, "", domain);
const grid = new Grid({ lotUnits: 1_000, tickUnits: 7, baseDecimals: 6, quoteDecimals: 6 });
const market = { base: { number: 2 }, quote: { number: 5 }, grid, feePpm: 1_234 };

function consent(amounts: ReturnType<typeof states.limitAmounts>) {
  const order = { ...amounts, ...states.splitRank(RANK), account: 7, until: 1_000 };
  return states.signConsent(order, keys.key(), domain);
}

test("the actions have the bytes of Python, and orders are never sent without a seal", () => {
  const payment = { sells: 5, buys: 5, most: 105n, least: 100n, whole: 1, target: 2 };
  const actions = [
    states.placeProven(consent(states.limitAmounts(market, "buy", 10_501, 33))),
    states.placeProven(consent(states.limitAmounts(market, "sell", 10_501, 33)), "post_only"),
    states.cancelProven(7, RANK),
    states.payProven(consent(payment)),
  ];
  assert.deepEqual(actions.map(encode).map(hex), vectors.wires);
  const needs = actions.map((action) => needSeal([action], {} as Network));
  assert.deepEqual(needs, [true, true, false, false]);
});

test("a later key is found for its own account only", () => {
  assert.deepEqual(keys.find(2, BigInt(vectors.later_key))?.public, keys.key(2, 3).public);
  assert.equal(keys.find(1, BigInt(vectors.later_key)), null);
});
