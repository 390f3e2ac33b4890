import assert from "node:assert/strict";
import { test } from "node:test";
import { CANDLES_MAX, continued, merged } from "./candles.ts";

function candles(close: string, ...starts: number[]) {
  return starts.map((start_ms) => ({ start_ms, close }));
}

function told(found: { start_ms: number; close: string }[]): string {
  return found.map(({ start_ms, close }) => `${start_ms}${close}`).join(" ");
}

test("news replace candles with their start, in any order and however often", () => {
  assert.equal(told(merged(candles("a", 2, 3, 4), candles("b", 5, 4, 4))), "2a 3a 4b 5b");
  assert.equal(told(merged(candles("a", 3, 4), candles("b", 1, 2))), "1b 2b 3a 4a");
  assert.equal(told(merged(candles("a", 3), [])), "3a");
});

test("after a long absence no gap is hidden", () => {
  assert.equal(told(continued(candles("a", 1, 2), candles("b", 2, 3))), "1a 2b 3b");
  assert.equal(told(continued(candles("a", 1, 2), candles("b", 7, 8))), "7b 8b");
});

test("the oldest candles go when there are too many", () => {
  const full = candles("a", ...Array(CANDLES_MAX).keys());
  const after = merged(full, candles("b", CANDLES_MAX));
  assert.deepEqual([after.length, after[0]?.start_ms], [CANDLES_MAX, 1]);
});
