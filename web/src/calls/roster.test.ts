import assert from "node:assert/strict";
import { test } from "node:test";
import { Roster } from "./roster.ts";
import { type CallSignal, packSignal, readSignal } from "./signals.ts";

const [ANN, ME] = [`0x${"a".repeat(40)}`, `0x${"b".repeat(40)}`];
const [BOTH, NOW] = [[ANN, ME], 1_800_000_000_000];
const HERE: CallSignal = {
  type: "here",
  sinceMs: NOW,
  starter: ANN,
  isVideo: false,
  to: "",
  sdp: "",
};

function calling(): Roster {
  const roster = new Roster();
  roster.hear(ANN, HERE, NOW);
  return roster;
}

test("a call rings until it is declined, and the next one rings again", () => {
  const roster = calling();
  assert.equal(roster.caller(BOTH, ME, 0, NOW)?.account, ANN);
  roster.decline();
  roster.hear(ANN, HERE, NOW + 1);
  assert.equal(roster.caller(BOTH, ME, 0, NOW + 1), undefined);
  roster.hear(ANN, { ...HERE, sinceMs: NOW + 2 }, NOW + 2);
  assert.ok(roster.caller(BOTH, ME, 0, NOW + 2));
});

test("history and one's own call never ring", () => {
  assert.equal(calling().caller(BOTH, ME, NOW + 1, NOW + 2), undefined);
  assert.equal(calling().caller(BOTH, ANN, 0, NOW), undefined);
});

test("a signal that comes again does not bring back who has left", () => {
  const roster = calling();
  roster.hear(ANN, { ...HERE, type: "leave" }, NOW + 1);
  assert.equal(roster.hear(ANN, HERE, NOW), false);
  assert.deepEqual(roster.seats(BOTH, NOW + 2), []);
});

test("a connection outlasts silence, but not a removal", () => {
  assert.equal(calling().seats(BOTH, NOW + 60_000).length, 0);
  assert.equal(calling().seats(BOTH, NOW + 60_000, [ANN]).length, 1);
  assert.equal(calling().seats([ME], NOW, [ANN]).length, 0);
});

test("a new seat is the last one, also by a slow clock", () => {
  assert.equal(calling().nextMs(NOW - 5_000), NOW + 1);
});

test("malformed signals are ignored", async () => {
  assert.deepEqual(await readSignal(await packSignal(HERE)), HERE);
  assert.equal(await readSignal(new Uint8Array([1, 2, 3])), null);
  for (const wrong of [{ starter: "../x" }, { sinceMs: 0.5 }, { sdp: "a".repeat(100_000) }]) {
    assert.equal(await readSignal(await packSignal({ ...HERE, ...wrong })), null);
  }
});
