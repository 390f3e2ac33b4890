// A wallet's viewing key and its text, as in `features.notes.lib.keys` and `features.notes.lib.texts`.

import { hmac } from "@noble/hashes/hmac.js";
import { sha256, sha512 } from "@noble/hashes/sha2.js";
import { createBase58check } from "@scure/base";
import { bigEndian, concat, decode } from "../codec.ts";
import { Refused } from "../refused.ts";
import { fromWord, ORDER, ownerOf, secretOf } from "./formulas.ts";

const PREFIX = "outcryview";
const ADDRESS_PREFIX = "outcry";
const FORM = 2; // the first byte of a viewing key's text
const TEXT_SIGNS_MAX = 1_024; // longer: refused with E170
const WORD_BYTES = 32;
const POSITION = new TextEncoder().encode("outcry/notes/wallet/1/position\0");

const MISTAKES = {
  address: `this is a private address; use a viewing key, which begins ${PREFIX}_`,
  other: `this is not a viewing key, which begins with ${PREFIX}_`,
  damaged: "this begins like a viewing key, but a sign is wrong or missing",
};

/** It never repeats the text, which may be a secret. */
export class KeyMistyped extends Refused {
  readonly mistake: keyof typeof MISTAKES;

  constructor(mistake: keyof typeof MISTAKES) {
    super("E170", MISTAKES[mistake], "copy all that outcry private viewing-key prints");
    this.mistake = mistake;
  }
}

export interface ViewingKey {
  /** That of the position which this key would have opened with a watch key and a salt. */
  secretFor(watchKeyAndSalt: Uint8Array): bigint;
}

/** The text may be quoted, or broken into lines. Throws `KeyMistyped`. */
export function readViewingKey(text: string): ViewingKey {
  const [, prefix = "", rest = ""] = /^([^_]*)_(.*)$/.exec(text.replace(/\W/g, "")) ?? [];
  if (prefix.toLowerCase() !== PREFIX) {
    throw new KeyMistyped(prefix.toLowerCase() === ADDRESS_PREFIX ? "address" : "other");
  }
  const [authority, reading, ...more] = scalarsIn(rest.slice(0, TEXT_SIGNS_MAX));
  if (authority === undefined || reading === undefined || more.length > 0) {
    throw new KeyMistyped("damaged");
  }
  const [owner, word] = [ownerOf(authority, reading), bigEndian(reading, WORD_BYTES)];
  return {
    secretFor: (context) =>
      secretOf(owner, fromWord(hmac(sha512, word, concat([POSITION, context]))) % ORDER),
  };
}

/** None unless the text is a record of scalars with the right checksum. */
function scalarsIn(base58: string): bigint[] {
  const isScalar = (word: unknown) =>
    word instanceof Uint8Array && word.length === WORD_BYTES && fromWord(word) < ORDER;
  try {
    const data = createBase58check(sha256).decode(base58);
    const words = data[0] === FORM && decode(data.subarray(1));
    return Array.isArray(words) && words.every(isScalar) ? words.map(fromWord) : [];
  } catch {
    return [];
  }
}
