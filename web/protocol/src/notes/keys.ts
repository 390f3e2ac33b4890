// A wallet's keys and its private address, as in `features.notes.lib.keys`.

import { hmac } from "@noble/hashes/hmac.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { randomBytes, utf8ToBytes } from "@noble/hashes/utils.js";
import sodium from "libsodium-wrappers-sumo";
import { concat } from "../codec.ts";
import {
  addressOf,
  authorityOf,
  blankOf,
  fromWord,
  NO_ORIGIN,
  ORDER,
  ownerOf,
  toWord,
} from "../proving/index.ts";
import { Refused } from "../refused.ts";
import { ADDRESS, readText, SPENDING_KEY, VIEWING_KEY, writeText } from "./texts.ts";

await sodium.ready;

const NO_CONTEXT: Uint8Array = new Uint8Array();

/** The `owner` of a payer's new note, and the X25519 key for its box. */
export type PrivateAddress = [owner: Uint8Array, boxKey: Uint8Array];

/** A secret of 32 bytes for one purpose. */
export function derive(secret: Uint8Array, purpose: string, context = NO_CONTEXT): Uint8Array {
  return expand(secret, purpose, context).slice(0, 32);
}

export function deriveScalar(secret: Uint8Array, purpose: string, context = NO_CONTEXT): bigint {
  return fromWord(expand(secret, purpose, context)) % ORDER;
}

/** The secret that two X25519 keys share; null if everybody could compute it. */
export function agree(secret: Uint8Array, other: Uint8Array): Uint8Array | null {
  return orNull(() => sodium.crypto_scalarmult(secret, other));
}

/** The result of a function of libsodium, which says no by throwing. */
export function orNull<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}

/** Parse a private address, or throw E170. */
export function readAddress(text: string): PrivateAddress {
  const address = readText(ADDRESS, text) as PrivateAddress;
  if (agree(new Uint8Array(32), address[1])) return address;
  throw new Refused("E170", "no wallet has this private address", "ask the payee for it again");
}

export function addressText(address: PrivateAddress): string {
  return writeText(ADDRESS, address);
}

export class SpendingKey {
  readonly spending: bigint;
  /** The secret of its viewing key. */
  readonly reading: Uint8Array;
  readonly owner: bigint;
  readonly boxSecret: Uint8Array;
  readonly address: PrivateAddress;
  readonly #authority: bigint;

  constructor(spending: bigint) {
    this.spending = spending;
    this.reading = toWord(deriveScalar(toWord(spending), "reading"));
    this.#authority = authorityOf(spending);
    this.owner = ownerOf(this.#authority, fromWord(this.reading));
    this.boxSecret = derive(this.reading, "boxes");
    this.address = [toWord(this.owner), sodium.crypto_scalarmult_base(this.boxSecret)];
  }

  static create(): SpendingKey {
    return new SpendingKey(fromWord(randomBytes(64)) % ORDER);
  }

  /** Parse a spending key, or throw E170. */
  static parse(text: string): SpendingKey {
    return new SpendingKey(fromWord(concat(readText(SPENDING_KEY, text))));
  }

  text(): string {
    return writeText(SPENDING_KEY, [toWord(this.spending)]);
  }

  viewingText(): string {
    return writeText(VIEWING_KEY, [toWord(this.#authority), this.reading]);
  }

  /** The address of the note with this randomness. */
  noteAddress(randomness: bigint): bigint {
    return addressOf(this.owner, randomness);
  }

  positionRandomness(watchKeyAndSalt: Uint8Array): bigint {
    return deriveScalar(this.reading, "position", watchKeyAndSalt);
  }

  /** The secret of the position that it opens with a watch key and a salt. */
  secretFor(watchKeyAndSalt: Uint8Array): bigint {
    return blankOf(NO_ORIGIN, this.noteAddress(this.positionRandomness(watchKeyAndSalt)));
  }
}

function expand(secret: Uint8Array, purpose: string, context: Uint8Array): Uint8Array {
  return hmac(sha512, secret, concat([utf8ToBytes(`outcry/notes/wallet/1/${purpose}\0`), context]));
}
