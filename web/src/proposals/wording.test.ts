import assert from "node:assert/strict";
import { test } from "node:test";
import type { ParameterView, ProposalView } from "@outcry/protocol";
import { byUrgency, pendingText, stateText, valueText } from "./wording.ts";

const TOKENS = [{ id: 3, symbol: "XOM", decimals: 2 }];

const shown = (value: number | null, unit: ParameterView["unit"], token: number | null = null) =>
  valueText(value, { unit, token }, TOKENS);
const proposal = (state: string, number = 1) =>
  ({ state, number, due_ms: 0, support_ppm: 250_000, majority_ppm: 666_667 }) as ProposalView;

test("a value is shown exactly, in its unit", () => {
  assert.equal(shown(1, "ppm"), "0.0001%");
  assert.equal(shown(2_500_000, "microdollars"), "$2.5");
  assert.equal(shown(150, "units", 3), "1.5 XOM");
  assert.equal(shown(150, "units", 9), "150 units");
  assert.equal(shown(9_000_000, "ms"), "150 min");
  assert.equal(shown(1_001, "ms"), "1001 ms");
  assert.equal(shown(52, "count"), "52");
  assert.equal(shown(null, "units", 3), "Not set");
});

test("votes on an accepted proposal are votes to cancel it", () => {
  assert.match(
    stateText(proposal("voting")),
    /25.00% of the power supports it, and it needs 66.67%/,
  );
  assert.match(stateText(proposal("scheduled")), /25.00% of the power has voted to cancel it/);
});

test("accepted proposals come first, and those that have ended last", () => {
  const all = ["expired", "voting", "applied", "scheduled", "voting"].map(proposal);
  const numbers = byUrgency(all).map(({ number }) => number);
  assert.deepEqual(numbers, [3, 1, 4, 0, 2]);
});

test("the notice names the changes that come first, and counts the others", () => {
  const parameter = { name: "taker_fee", subject: "XOM-USD", unit: "ppm" };
  const due = (due_ms: number, ...values: number[]) =>
    ({ due_ms, changes: values.map((value) => ({ parameter, value })) }) as ProposalView;
  assert.match(pendingText([due(1, 2_000)], TOKENS), /: XOM-USD taker fee to 0.2%\.$/);
  assert.match(pendingText([due(2, 300, 400), due(1, 100)], TOKENS), /0.01%, .*0.03%, and 1 more/);
});
