// Documents, seals and pictures that others have made.

import assert from "node:assert/strict";
import { test } from "node:test";
import { newSecret, unhex } from "../../src/index.ts";
import * as shop from "../../src/shop/index.ts";

const WEBP = "52494646 00000000 57454250 565038";
const pixelsOf = (text: string) => shop.pictureHeader(unhex(text.replaceAll(" ", "")))?.pixels;

test("a document keeps unknown fields, and loses values of another type", () => {
  const read = shop.readListing({ title: { type: "script" }, tags: [7], pictures: 1, later: true });
  assert.deepEqual(read, { ...shop.readListing(null), tags: [""], later: true });
});

test("only its reader opens a sealed bundle", async () => {
  const [reader, other] = [shop.shopKeyOf(newSecret()), shop.shopKeyOf(newSecret())];
  const sealed = await shop.sealBundle(new Blob(["secret"]), reader.public);
  assert.equal(await (await shop.openBundle(sealed, reader)).text(), "secret");
  await assert.rejects(shop.openBundle(sealed, other), /does not open/);
});

test("nothing is sealed to a key that anybody could use", async () => {
  await assert.rejects(shop.sealBundle(new Blob([]), "00".repeat(32)), /no valid key/);
});

test("a hundred million pixels show in the header of each format", () => {
  const headers = [
    "89504e47 0d0a1a0a 0000000d 49484452 00002710 00002710",
    "ffd8 ffe0 0004 0000 ffc0 0011 08 2710 2710",
    `${WEBP}58 0a000000 00000000 0f2700 0f2700 00`,
    `${WEBP}4c 00000000 2f 0fe7c309`,
    `${WEBP}20 00000000 000000 9d012a 1027 1027`,
  ];
  for (const header of headers) assert.equal(pixelsOf(header), 100_000_000, header);
});

test("a cut header, an SVG, and a JPEG that could hide a frame are no pictures", () => {
  for (const header of ["", "ffd8 ffe0 00", "3c737667", "ffd8 ffd0 0002 ffc0 0011 08 0001 0001"]) {
    assert.equal(pixelsOf(header), undefined, header);
  }
});
