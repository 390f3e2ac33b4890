// What the entries of the pool's log say about positions; `primitives.notes.entries` has them all.

import { Decoder } from "@msgpack/msgpack";
import { concat, hex } from "../codec.ts";
import type { Quote } from "./cover.ts";
import { fromWord } from "./formulas.ts";

export const ENTRY = {
  shielding: 1,
  spending: 2,
  dealing: 3,
  opened: 4,
  round: 5,
  exposed: 9,
  fundOpening: 10,
  fundTrade: 11,
};
const WITHOUT_LEAVES = [6, 7, 8, 10]; // a purchase, a reward, the end of a sale, a new fund
export const DEED = { opening: 1, change: 2, conversion: 3 };
const POSITION_AT = 2; // among the nullifiers of a spending, and among its leaves
const BOX_BYTES = 256;
export const NO_NOTES = hex(new TextEncoder().encode("no notes".padEnd(BOX_BYTES, "\0")));

type Word = Uint8Array;
type Integer = number | bigint;
type Three = [Word, Word, Word];
type Deed = [tag: number, slot: number | null, gains: boolean, lent: Integer, debt: Integer];
type Opening = [tag: number, leaf: Word, key: Word, sealed: Uint8Array, salt: Uint8Array];
type Unread = [unknown, unknown, unknown, unknown, unknown];
type Spending = [number, ...Unread, used: Three, Three, Word, told: Word, box: Word, Word, Deed];
type Round = [number, Integer, Word, quote: [Integer[], Integer], positions: [Word, Word][]];

/** `used` is the nullifier of some position, and `place` that of the leaf which it has become. */
export type PositionEvent =
  | { kind: "opened"; place: number; leaf: bigint; watchKeyAndSalt: Uint8Array }
  | {
      kind: "changed";
      place: number;
      used: bigint;
      told: bigint;
      slot: number | null;
      debt: bigint;
    }
  | { kind: "seized"; place: number; used: bigint; quote: Quote }
  | { kind: "exposed"; secret: bigint };

export interface Reading {
  /** How many the entry adds to the tree. */
  leaves: number;
  events: PositionEvent[];
}

const decoder = new Decoder({ useBigInt64: true });

/** Any msgpack, canonical or not; integers of 64 bits are bigints. */
export function unpack(bytes: Uint8Array): unknown {
  return decoder.decode(bytes);
}

/** An entry whose leaves begin at `place`; null if it is of a later version of the protocol. */
export function readEntry(wire: Uint8Array, place: number): Reading | null {
  const entry = unpack(wire) as [tag: number, ...unknown[]];
  switch (entry[0]) {
    case ENTRY.shielding:
      return { leaves: 1, events: [] };
    case ENTRY.spending:
    case ENTRY.dealing:
      return readSpending(entry as Spending, place);
    case ENTRY.fundTrade:
      return { leaves: 3 + (entry.at(-1) as unknown[]).length, events: [] };
    case ENTRY.opened: {
      const [, leaf, key, , salt] = entry[2] as Opening;
      const opening = { leaf: fromWord(leaf), watchKeyAndSalt: concat([key, salt]) };
      return { leaves: 1, events: [{ kind: "opened", place, ...opening }] };
    }
    case ENTRY.round:
      return readRound(entry as Round, place);
    case ENTRY.exposed:
      return { leaves: 0, events: [{ kind: "exposed", secret: fromWord(entry[2] as Word) }] };
    default:
      return WITHOUT_LEAVES.includes(entry[0]) ? { leaves: 0, events: [] } : null;
  }
}

function readSpending(entry: Spending, first: number): Reading {
  const [tag, , , , , , nullifiers, made, , masked, box, , operation] = entry;
  const leaves = hex(box) === NO_NOTES ? 0 : made.length;
  if (tag === ENTRY.spending) return { leaves, events: [] };
  const [kind, slot, , , debt] = operation;
  if (kind !== DEED.change)
    return { leaves: leaves + Number(kind === DEED.conversion), events: [] };
  const [place, used] = [first + POSITION_AT, fromWord(nullifiers[POSITION_AT])];
  const change = { told: fromWord(masked), slot, debt: BigInt(debt) };
  return { leaves, events: [{ kind: "changed", place, used, ...change }] };
}

function readRound([, , , [prices, index], positions]: Round, first: number): Reading {
  const quote = { prices: prices.map(BigInt), index: BigInt(index) };
  const events = positions.map(
    ([used], at): PositionEvent => ({
      kind: "seized",
      place: first + at,
      used: fromWord(used),
      quote,
    }),
  );
  return { leaves: events.length, events };
}
