// Orders are packed, signed and verified as in Python and circomlib: tests/page/states/vectors.py.

import assert from "node:assert/strict";
import { test } from "node:test";
import { unhex } from "../../src/codec.ts";
import { ORDER } from "../../src/proving/scalars.ts";
import { accountKey, JubjubKey, orderHash, packOrder, verify } from "../../src/states/index.ts";
import vectors from "./vectors.json" with { type: "json" };

function signed(text: string): Parameters<typeof verify> {
  const [message = 0n, x = 0n, y = 0n, rx = 0n, ry = 0n, s = 0n] = text.split(" ").map(BigInt);
  return [message, { key: [x, y], r: [rx, ry], s }];
}

test("keys, packed orders, hashes and signatures are Python's", () => {
  for (const { order: fields, ...vector } of vectors.orders) {
    const order = { ...fields, most: BigInt(fields.most), least: BigInt(fields.least) };
    const key = new JubjubKey(unhex(vector.seed));
    const { head, terms } = packOrder(order);
    const hash = orderHash(order, BigInt(vector.domain));
    const keys = [accountKey(key.public), accountKey(key.public, { mayMove: false })];
    assert.equal(`${head} ${terms}`, vector.packed);
    assert.equal(keys.join(" "), vector.keys);
    assert.deepEqual([hash, key.sign(hash)], signed(vector.signed));
  }
});

test("the same signatures hold as in Python, circomlib's among them", () => {
  for (const [name, text] of Object.entries({ ...vectors.valid, ...vectors.invalid })) {
    assert.equal(verify(...signed(text)), name in vectors.valid, name);
  }
});

test("what does not fit is never signed", () => {
  const order = { account: 1, sells: 0, buys: 1, most: 1n, least: 1n, number: 1, until: 1 };
  for (const [name, bits] of Object.entries(vectors.bits)) {
    for (const value of [-1, 0.5, 2 ** bits, undefined]) {
      assert.throws(() => packOrder({ ...order, [name]: value }));
    }
  }
  assert.throws(() => orderHash(order, ORDER), RangeError);
  assert.throws(() => new JubjubKey(new Uint8Array(32)).sign(ORDER), RangeError);
  assert.throws(() => new JubjubKey(new Uint8Array(4)));
});
