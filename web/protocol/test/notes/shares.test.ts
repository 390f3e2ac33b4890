// Which shares the wallet offers, what it warns of, and in which parts it redeems.

import assert from "node:assert/strict";
import { test } from "node:test";
import { costOf, nextStep, notesOf } from "../../src/notes/orders.ts";
import * as shares from "../../src/notes/shares.ts";
import type { FundView } from "../../src/views.ts";

const FUND = 192;
const VIEW = {
  ...{ lower: -400_000, upper: 400_000, tick: 0, mean_tick: 0, root: String(1n << 96n) },
  ...{ shares: 0, liquidity: "0", idle: ["0", "0"], idle_ppm: 0 },
  ...{ base_size_units: 10_000, quote_size_units: 10_000 },
} as FundView;

function redeeming(size: bigint, held: bigint[]) {
  const notes = held.map((units, place) => ({ place, token: FUND, units, origin: BigInt(place) }));
  const order = { kind: "redeemShares", token: FUND, size, feeToken: 1 } as const;
  const means = { notes, positions: [], fees: [{ token: 1, units: 2n }] };
  return { ...costOf(order, means), first: notesOf(nextStep(order, size, means)) };
}

test("two purchases are redeemed apart, and keep their origins", () => {
  const { proofs, mixesOrigins } = redeeming(200n, [100n, 100n]);
  assert.deepEqual([proofs, mixesOrigins], [2, false]);
});

test("a redemption takes the smallest note that has its shares", () => {
  assert.equal(redeeming(100n, [500n, 500n, 100n]).first[0]?.units, 100n);
  assert.throws(() => redeeming(200n, [100n]), { code: "E190" });
});

test("a size that rounding could bring below the least deposit is not offered", () => {
  const offered = [5_000_000n, 10_000_000n].map((size) => shares.isAboveMinimum(VIEW, size));
  assert.deepEqual(offered, [false, true]);
});

test("a buyer is warned of idle money, a price outside the range, and a pushed price", () => {
  const changes = [{}, { idle_ppm: 100_001 }, { upper: 0 }, { mean_tick: 489 }];
  assert.deepEqual(
    changes.map((change) => shares.purchaseWarnings({ ...VIEW, ...change })),
    [[], ["idle"], ["outside"], ["moved"]],
  );
});
