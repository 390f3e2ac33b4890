// EdDSA with Poseidon on Baby Jubjub, as `primitives.bn254.babyjubjub`.

import { babyjubjub } from "@noble/curves/misc.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { abytes, concatBytes } from "@noble/hashes/utils.js";
import { poseidon5 } from "poseidon-lite/poseidon5";
import { fromWord, toWord } from "../proving/scalars.ts";

const SEED_BYTES = 32;
const COFACTOR = 8n;
const { BASE, Fp, Fn } = babyjubjub.Point;

export type Point = readonly [x: bigint, y: bigint];

/** `s` B = `r` + 8 h `key`, where h is the hash of `r`, `key` and the message. */
export interface JubjubSignature {
  key: Point;
  r: Point;
  s: bigint;
}

/** A signing key from a seed of 32 bytes. JavaScript's integers do not take constant time. */
export class JubjubKey {
  readonly #seed: Uint8Array;
  readonly #scalar: bigint;
  readonly #public: Point;

  constructor(seed: Uint8Array) {
    this.#seed = Uint8Array.from(abytes(seed, SEED_BYTES, "seed"));
    this.#scalar = secretScalar(seed);
    this.#public = timesBase(this.#scalar);
  }

  /** It cannot be changed: signing a message again under another point would reveal the key. */
  get public(): Point {
    return this.#public;
  }

  /** The signature of a scalar, the same each time. Throws for other numbers. */
  sign(message: bigint): JubjubSignature {
    if (!Fp.isValid(message)) throw new RangeError("a message is from 0 to below the order");
    const nonce = secretScalar(concatBytes(this.#seed, toWord(message)));
    const [key, r] = [this.#public, timesBase(nonce)];
    return { key, r, s: Fn.create(nonce + COFACTOR * challenge(r, key, message) * this.#scalar) };
  }
}

/** Whether the signature holds, by a key on the curve that is not of small order. */
export function verify(message: bigint, { key, r, s }: JubjubSignature): boolean {
  if (![message, ...key, ...r].every((one) => Fp.isValid(one)) || !Fn.isValid(s)) return false;
  const point = babyjubjub.Point.fromAffine({ x: key[0], y: key[1] });
  try {
    point.assertValidity();
  } catch {
    return false;
  }
  const product = point.clearCofactor().multiplyUnsafe(challenge(r, key, message));
  const { x, y } = BASE.multiplyUnsafe(s).subtract(product).toAffine();
  return !point.isSmallOrder() && x === r[0] && y === r[1];
}

function challenge(r: Point, key: Point, message: bigint): bigint {
  return Fn.create(poseidon5([...r, ...key, message]));
}

function secretScalar(secret: Uint8Array): bigint {
  return Fn.create(fromWord(sha512(secret)));
}

function timesBase(scalar: bigint): Point {
  const { x, y } = BASE.multiply(scalar).toAffine();
  return Object.freeze([x, y] as const);
}
