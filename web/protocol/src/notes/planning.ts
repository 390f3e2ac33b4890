// Which notes to spend, as in `features.notes.lib.planning`. All take the notes of one token, and
// return the largest first, or null if the notes are too small. One proof spends two notes, or one
// and a position: if more are chosen, the first two are merged first, for one fee.

import { NO_ORIGIN } from "../proving/index.ts";

export const NOTES_PER_PROOF = 2;

/** What planning needs to know of a note. The account `origin` has shielded its money. */
export interface Coin {
  place: number;
  token: number;
  units: bigint;
  origin: bigint;
}

export function unitsOf(notes: readonly { units: bigint }[]): bigint {
  return notes.reduce((sum, { units }) => sum + units, 0n);
}

/** The origin that what is made of these notes may keep. */
export function commonOrigin(notes: readonly Coin[]): bigint {
  const [only = NO_ORIGIN, ...others] = originsOf(notes);
  return others.length === 0 ? only : NO_ORIGIN;
}

export function largestFirst(notes: readonly Coin[], token: number): Coin[] {
  return notes
    .filter((note) => note.token === token)
    .sort((one, other) => Number(other.units - one.units));
}

/** The fewest notes that send the units and pay for their proofs; the last is as small as can be. */
export function cover(notes: readonly Coin[], units: bigint, fee: bigint): Coin[] | null {
  let missing = units + fee;
  for (const [at, note] of notes.entries()) {
    if (at >= NOTES_PER_PROOF) missing += fee;
    if (note.units >= missing) {
      return [...notes.slice(0, at), notes.findLast((last) => last.units >= missing) ?? note];
    }
    missing -= note.units;
  }
  return null;
}

/** With the fewest proofs; among those it mixes no origins, and spends first what has none. */
export function forPayment(notes: readonly Coin[], units: bigint, fee: bigint): Coin[] | null {
  return cheapest(notes, units, fee, (some) => [
    proofsFor(some),
    originsOf(some).length,
    some.some(({ origin }) => origin !== NO_ORIGIN),
  ]);
}

/** Of one origin if possible, even for more fees: only then can its owner show that origin. */
export function forWithdrawal(notes: readonly Coin[], units: bigint, fee: bigint): Coin[] | null {
  return cheapest(notes, units, fee, (some) => [
    commonOrigin(some) === NO_ORIGIN,
    proofsFor(some),
    originsOf(some).length,
  ]);
}

/** None if what comes pays the fee; else the smallest that does, or those to merge into one. */
export function forPosition(notes: readonly Coin[], units: bigint, fee: bigint): Coin[] | null {
  if (units + fee <= 0n) return [];
  const fitting = notes.findLast((note) => note.units >= units + fee);
  return fitting ? [fitting] : cover(notes, units + fee, fee);
}

/** The most that notes can send after fees, if the last proof has `room` for so many. */
export function most(notes: readonly Coin[], fee: bigint, room = NOTES_PER_PROOF): bigint {
  const merged = notes.slice(room).filter(({ units }) => units > fee);
  const units = unitsOf([...notes.slice(0, room), ...merged]) - fee * BigInt(merged.length + 1);
  return units > 0n ? units : 0n;
}

export function originsOf(notes: readonly Coin[]): bigint[] {
  return [...new Set(notes.map(({ origin }) => origin))];
}

function cheapest(
  notes: readonly Coin[],
  units: bigint,
  fee: bigint,
  costs: (some: Coin[]) => (number | boolean)[],
): Coin[] | null {
  const groups = originsOf(notes).map((one) => notes.filter(({ origin }) => origin === one));
  const covers = [...groups, notes]
    .map((some) => cover(some, units, fee))
    .filter((some) => some !== null);
  const compare = (one: Coin[], other: Coin[]) =>
    costs(one)
      .map((cost, at) => Number(cost) - Number(costs(other)[at]))
      .find(Boolean) ?? Number(unitsOf(one) - unitsOf(other));
  return covers.sort(compare)[0] ?? null;
}

function proofsFor(notes: readonly Coin[]): number {
  return Math.max(1, notes.length - 1);
}
