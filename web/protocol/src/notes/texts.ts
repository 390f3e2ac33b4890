// The texts of private addresses and keys, as in `features.notes.lib.texts`.

import { sha256 } from "@noble/hashes/sha2.js";
import { createBase58check } from "@scure/base";
import { concat, decode, encode } from "../codec.ts";
import { fromWord, ORDER } from "../proving/index.ts";
import { Refused } from "../refused.ts";

const TEXT_SIGNS_MAX = 1_024; // longer: refused with E170
const PHRASE = /(?:\b[a-z]{3,8}\b[\W\d]*){12}/i;
const EVM_KEY = /\b(0x)?[0-9a-f]{64}\b/i;

export const ADDRESS = { number: 1, prefix: "outcry", name: "a private address", words: 2 };
export const VIEWING_KEY = { number: 2, prefix: "outcryview", name: "a viewing key", words: 2 };
export const SPENDING_KEY = { number: 5, prefix: "outcryspend", name: "a spending key", words: 1 };

type Form = typeof ADDRESS;

const base58 = createBase58check(sha256);

export function writeText({ number, prefix }: Form, words: Uint8Array[]): string {
  return `${prefix}_${base58.encode(concat([Uint8Array.of(number), encode(words)]))}`;
}

/** The words of a text that may be broken into lines, or among remarks. E170 never repeats it. */
export function readText(form: Form, given: string): Uint8Array[] {
  const text = given.slice(0, TEXT_SIGNS_MAX);
  const whole = text.replace(/\W/g, "");
  const [only = "", ...others] = new Set(text.match(new RegExp(`\\b${form.prefix}_\\w+`, "g")));
  const words = (others.length === 0 && wordsIn(form, only)) || wordsIn(form, whole);
  if (words) return words;
  const found = [ADDRESS, VIEWING_KEY, SPENDING_KEY].find(({ prefix }) =>
    whole.startsWith(`${prefix}_`),
  );
  if (only || found === form) {
    throw new Refused(
      "E170",
      `this begins like ${form.name}, but a sign is wrong or missing`,
      "copy all of it again",
    );
  }
  const message = found ? `this is ${found.name}` : `this is not ${form.name}`;
  throw new Refused("E170", message, `use the text that begins with ${form.prefix}_`);
}

/** Whether a text looks like a recovery phrase or an EVM key, which control a whole account. */
export function isAccountSecret(given: string): boolean {
  const text = given.slice(0, TEXT_SIGNS_MAX);
  return !text.includes(`${SPENDING_KEY.prefix}_`) && (PHRASE.test(text) || EVM_KEY.test(text));
}

function wordsIn(form: Form, text: string): Uint8Array[] | null {
  if (!text.toLowerCase().startsWith(`${form.prefix}_`)) return null;
  try {
    const data = base58.decode(text.slice(form.prefix.length + 1));
    const words = data[0] === form.number && decode(data.subarray(1));
    if (!Array.isArray(words) || words.length !== form.words) return null;
    const areWords = words.every((word) => word instanceof Uint8Array && word.length === 32);
    return areWords && fromWord(words[0]) < ORDER ? words : null;
  } catch {
    return null;
  }
}
