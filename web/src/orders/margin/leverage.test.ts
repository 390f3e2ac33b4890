import assert from "node:assert/strict";
import { test } from "node:test";
import { addedMargin, type Stake } from "./leverage.ts";

const tiers = [{ from_units: 0, initial_ppm: 10_000 }];
const STAKE: Stake = {
  terms: { symbol: "BTC-PERP", tick_units: 1, tiers, collateral: null },
  mark: 1_000,
  free: 0n,
  position: 0,
  open: { buy: 0, sell: 0 },
  leverage: 20,
  chosen: 20,
  interest: { open_interest: 90, limits: { threshold: 100, leverage: 10, cap: 1_000 } },
};

test("an order that passes the threshold needs the gap margin for the whole position", () => {
  assert.equal(addedMargin(STAKE, "buy", 10), 500n);
  assert.equal(addedMargin(STAKE, "buy", 11), 1_100n);
  assert.equal(addedMargin({ ...STAKE, position: 10 }, "buy", 11), 1_600n);
});
