// The orders of a proven state, as in `features.states.types.slots`.

import { poseidon3 } from "poseidon-lite/poseidon3";
import { reduced } from "../proving/scalars.ts";
import type { Point } from "./babyjubjub.ts";

/** Who gets what is bought: the account, the account `other`, or the owner's wallet. */
export const Target = { own: 0, payee: 1, wallet: 2 } as const;

/** The consent to sell up to `most` units for at least `least`, or a part in proportion. */
export interface StateOrder {
  account: number;
  sells: number;
  buys: number;
  most: bigint;
  least: bigint;
  number: number;
  /** In seconds, as `since`. */
  until: number;
  since?: number;
  fence?: number;
  /** If 1, one slot must get `least`. */
  whole?: number;
  target?: number;
  /** The payee's account in a transfer, and otherwise that of an author. */
  other?: number;
}

// The bits of each field, the lowest first.
const HEAD = { number: 32, fence: 24, other: 24, buys: 8, sells: 8, account: 24, target: 2 };
const TERMS = { most: 63, least: 63, since: 32, until: 32, whole: 1 };
const DEFAULTS = { since: 0, fence: 0, whole: 0, target: Target.own, other: 0 };

/** An order's two packed parts. Throws if a field is missing or does not fit. */
export function packOrder(order: StateOrder): { head: bigint; terms: bigint } {
  const fields = { ...DEFAULTS, ...order };
  return { head: pack(fields, HEAD), terms: pack(fields, TERMS) };
}

/** What a key signs, or an owner registers, for the state with this `domain`. */
export function orderHash(order: StateOrder, domain: bigint): bigint {
  const { head, terms } = packOrder(order);
  return hash(domain, head, terms);
}

/** A key as an account stores it. A broker's may not move money out of the account. */
export function accountKey(point: Point, { mayMove = true } = {}): bigint {
  return hash(...point, BigInt(mayMove));
}

function pack(fields: Required<StateOrder>, layout: Record<string, number>): bigint {
  return Object.entries(layout).reduceRight((packed, [name, bits]) => {
    const value = BigInt(fields[name as keyof StateOrder]);
    if (value !== BigInt.asUintN(bits, value)) {
      throw new RangeError(`${name} must be from 0 to below 2^${bits}, not ${value}`);
    }
    return (packed << BigInt(bits)) | value;
  }, 0n);
}

function hash(...scalars: bigint[]): bigint {
  if (scalars.every((scalar) => scalar === reduced(scalar))) return poseidon3(scalars);
  throw new RangeError("Poseidon takes numbers from 0 to below the order");
}
