// The hashes of notes and positions, as in `primitives.notes.formulas`. They need `loadKernel`.

import { poseidon } from "./poseidon.ts";

export const NO_ORIGIN = 0n;

export const authorityOf = (spending: bigint) => poseidon(spending, 0n);
export const ownerOf = (authority: bigint, reading: bigint) => poseidon(authority, reading);
export const addressOf = (owner: bigint, randomness: bigint) => poseidon(owner, randomness);
export const blankOf = (origin: bigint, address: bigint) => poseidon(origin, address);

export function noteOf(token: number, units: bigint, blank: bigint): bigint {
  return poseidon(BigInt(token), units, blank);
}

export function positionOf(
  pledges: readonly bigint[],
  debt: bigint,
  secret: bigint,
  since: bigint,
): bigint {
  return poseidon(...pledges, debt, secret, since);
}

/** `secret` is the reading key for a note, and z for a position. */
export function nullifierOf(secret: bigint, leaf: bigint, place: number): bigint {
  return poseidon(secret, leaf, BigInt(place));
}
