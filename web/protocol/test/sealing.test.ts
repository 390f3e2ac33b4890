import assert from "node:assert/strict";
import { test } from "node:test";
import { x25519 } from "@noble/curves/ed25519.js";
import { bigEndian, hex } from "../src/codec.ts";
import { CONTEXTS_MAX, type Group, Sealer } from "../src/validators/sealing.ts";

const constant = (size: number) => new Uint8Array(size).fill(7);
const GROUP: Group = {
  epoch: 1,
  keys: [null, x25519.getPublicKey(constant(32))],
  allocation: { shares: [0, 1], threshold: 1 },
};

function seal(sealer: Sealer, context: number, group = GROUP, sender = "alice") {
  return sealer.seal(constant(5), bigEndian(context, 32), group, sender);
}

function ephemeral(...given: Parameters<typeof seal>): string {
  return hex(seal(...given)[0] as Uint8Array);
}

test("a key that is kept gives the bytes of a fresh one", () => {
  const sealer = new Sealer(constant);
  seal(sealer, 1);
  assert.deepEqual(seal(sealer, 2), seal(new Sealer(constant), 2));
});

test("a key is kept for as many contexts as it can remember", () => {
  const sealer = new Sealer();
  const keys = Array.from({ length: CONTEXTS_MAX }, (_, context) => ephemeral(sealer, context));
  assert.equal(new Set(keys).size, 1);
  assert.notEqual(ephemeral(sealer, CONTEXTS_MAX), keys[0]);
});

test("a context that comes again gets another key", () => {
  const sealer = new Sealer();
  const used = [1, 2, 1, 1, 2, 2].map((context) => `${context} ${ephemeral(sealer, context)}`);
  assert.equal(new Set(used).size, used.length);
});

test("another sender or group gets another key", () => {
  const sealer = new Sealer();
  assert.notEqual(ephemeral(sealer, 1), ephemeral(sealer, 2, GROUP, "bob"));
  assert.notEqual(ephemeral(sealer, 3), ephemeral(sealer, 4, { ...GROUP, epoch: 2 }));
});

test("nothing of a key gets into storage or to another tab", () => {
  const sealer = new Sealer();
  assert.notEqual(ephemeral(sealer, 1), ephemeral(new Sealer(), 1));
  assert.deepEqual(structuredClone(sealer), {});
  assert.equal(JSON.stringify(sealer), "{}");
});
