import assert from "node:assert/strict";
import { test } from "node:test";
import { FILLS_MAX, Tape } from "./tape.ts";

const market = "XOM-USD";
const TRADE = { price: 100, size: 2, side: "buy", role: "maker", order: 5, fee: 1 } as const;

test("a fill of which both the stream and the history tell is there once, at the block's time", () => {
  const tape = new Tape();
  tape.hear("0xaa", { type: "filled", market, trade: 9, ...TRADE }, 7_000);
  tape.recall("0xaa", { market, trades: [{ ...TRADE, number: 9, time_ms: 5_000, height: 3 }] });
  tape.hear("0xaa", { type: "filled", market, trade: 9, ...TRADE }, 8_000);
  assert.deepEqual(
    tape.rows().map(({ time_ms }) => time_ms),
    [5_000],
  );
});

test("only the newest fills are kept", () => {
  const tape = new Tape();
  for (let trade = 1; trade <= 2 * FILLS_MAX; trade++) {
    tape.hear("0xaa", { type: "filled", market, trade, ...TRADE }, trade);
  }
  const numbers = tape.rows().map(({ number }) => number);
  assert.deepEqual([numbers[0], numbers.at(-1)], [2 * FILLS_MAX, FILLS_MAX + 1]);
});
