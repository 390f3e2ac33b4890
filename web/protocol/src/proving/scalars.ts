// The scalars of BN254 as bytes, as in `primitives.bn254.field`.

import { bytesToNumberBE, numberToBytesBE, numberToBytesLE } from "@noble/curves/utils.js";
import { concat } from "../codec.ts";

export const ORDER = 0x30644e72e131a029b85045b68181585d2833e84879b9709143e1f593f0000001n;
export const SCALAR_BYTES = 32;

/** A scalar as it is sent and stored: the highest byte first. */
export const toWord = (scalar: bigint): Uint8Array => numberToBytesBE(scalar, SCALAR_BYTES);

export const fromWord = (word: Uint8Array): bigint => bytesToNumberBE(word);

/** The scalar that stands for any integer. */
export const reduced = (number: bigint): bigint => ((number % ORDER) + ORDER) % ORDER;

/** Scalars as the kernel computes with them: the lowest byte first. */
export function packScalars(...scalars: bigint[]): Uint8Array {
  return concat(scalars.map((scalar) => numberToBytesLE(reduced(scalar), SCALAR_BYTES)));
}
