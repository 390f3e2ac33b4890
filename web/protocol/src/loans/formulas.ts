// How positions follow from their secrets, as in `primitives.notes.formulas`.

import { poseidon2 } from "poseidon-lite/poseidon2";
import { poseidon3 } from "poseidon-lite/poseidon3";
import { poseidon7 } from "poseidon-lite/poseidon7";
import { hex } from "../codec.ts";
import type { Holdings } from "./cover.ts";

/** That of the curve BN254: every scalar is below it. */
export const ORDER = 0x30644e72e131a029b85045b68181585d2833e84879b9709143e1f593f0000001n;
const NO_ORIGIN = 0n;

/** What the leaf at `place` holds. `since` is the nullifier of what it was before, or 0. */
export interface Position extends Holdings {
  secret: bigint;
  since: bigint;
  place: number;
}

export function fromWord(word: Uint8Array): bigint {
  return BigInt(hex(word));
}

export function ownerOf(authority: bigint, reading: bigint): bigint {
  return poseidon2([authority, reading]);
}

export function secretOf(owner: bigint, randomness: bigint): bigint {
  return poseidon2([NO_ORIGIN, poseidon2([owner, randomness])]);
}

export function leafOf({ pledges, debt, secret, since }: Position): bigint {
  return poseidon7([...pledges, debt, secret, since]);
}

export function nullifierOf(position: Position): bigint {
  return poseidon3([position.secret, leafOf(position), position.place]);
}

/** The units that a change has pledged, modulo the order: it has `masked` them under a mask. */
export function unmasked(masked: bigint, secret: bigint, nullifier: bigint): bigint {
  return (masked + ORDER - poseidon2([secret, nullifier])) % ORDER;
}
