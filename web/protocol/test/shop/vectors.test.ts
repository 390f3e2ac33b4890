// The same bytes as Python; tests/page/shop/vectors.py makes them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decode, encode, encoders, hex, unhex, type Value } from "../../src/index.ts";
import * as shop from "../../src/shop/index.ts";
import { piecesRoot } from "../../src/shop/pieces.ts";
import { developmentWallet } from "../../src/vault/development.ts";
import vectors from "./vectors.json" with { type: "json" };

test("a wallet gives the shop key, the review key and the commitment of Python", async () => {
  const { keys } = vectors;
  const network = unhex(keys.network);
  const chain = { request: async () => "0x7a69" };
  const wallet = developmentWallet(keys.wallet as `0x${string}`, 31_337, chain);
  const key = await shop.deriveShopKey(wallet, keys.author, network);
  const review = shop.reviewKey(network, key, 300);
  const sealed = shop.reviewCommitment(network, { ...keys, purchase: 300, stars: 4 }, review);
  assert.deepEqual(
    [key.public, hex(review.secret), hex(sealed)],
    [keys.shop, keys.review, keys.commitment],
  );
});

test("a bundle of Python is read, and written again with the same bytes", async () => {
  const { document, body } = await shop.unpackBundle(new Blob([vectors.bundle.text]));
  const { message, goods } = shop.readDeliveryNote(document);
  const files = shop.splitFiles(body, goods);
  const described = await Promise.all(files.map(shop.describeFile));
  const again = shop.packBundle({ message, goods: described }, files);
  assert.deepEqual(
    { text: await again.content.text(), document: hex(again.document) },
    vectors.bundle,
  );
});

test("a file has Python's tree of pieces", async () => {
  for (const [size, root] of Object.entries(vectors.pieces)) {
    const bytes = new Uint8Array(Number(size)).map((_, at) => at % 251);
    assert.equal(hex(await piecesRoot(new Blob([bytes]))), root, size);
  }
});

test("a variant has Python's id", () => assert.equal(shop.variantId("Größe L"), vectors.variant));

test("a generated encoder takes all fields of its action, and gives Python's bytes", () => {
  for (const [name, wire] of Object.entries(vectors.actions)) {
    const encoder = Reflect.get(encoders, name.charAt(0).toLowerCase() + name.slice(1));
    const [, ...fields] = decode(unhex(wire)) as Value[];
    assert.equal(hex(encode(encoder(...fields))), wire, name);
  }
});
