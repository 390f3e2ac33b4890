// The terms of a swap, its lock, and whose turn it is: `features.crosschain.types`.

import { decode, encode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";

export const SOLVER_TURN_MS = 86_400_000;
const TRADER_TURN_FACTOR = 7;
const TURNS = ["owner", "payer", "owner"] as const;

export type Direction = "deposit" | "withdrawal";
/** The owner's money is locked in the exchange. The payer pays on the other chain. */
export type Side = "owner" | "payer";

/** `units` of `token` in the exchange, for a `payment` of `asset` and some `gas` on `chain`. */
export interface Terms {
  direction: Direction;
  trader: string;
  solver: string;
  token: number;
  units: bigint;
  chain: string;
  asset: string;
  payment: bigint;
  gas: bigint;
  address: string;
  turnMs: number;
  expiresMs: number;
  salt: Uint8Array;
}

export interface Lock {
  id: string;
  terms: Terms;
  points: Record<Side, Uint8Array>;
  openedMs: number;
  decision: "undecided" | "confirmed" | "cancelled";
  status: "open" | "taken" | "taken_back" | "returned";
  /** The scalar with which it was taken, or taken back. */
  share: Uint8Array | null;
  isClosed: boolean;
}

/** Turn 1 to 4, in which `side` can take a lock until the locks' clock shows `endsMs`. */
export interface Turn {
  number: number;
  side: Side;
  endsMs: number;
  lengthMs: number;
}

/** The terms as the codec takes them. */
export function termsRecord(terms: Terms) {
  const { direction, trader, solver, token, units, chain, asset, payment, gas, address } = terms;
  const here = [direction, unhex(trader), unhex(solver), token, units] as const;
  const elsewhere = [chain, asset, `${payment}`, `${gas}`, address] as const;
  return [...here, ...elsewhere, terms.turnMs, terms.expiresMs, terms.salt] as const;
}

export function lockId(network: Uint8Array, terms: Terms): string {
  return hex(digest("outcry/crosschain/lock/1", network, encode(termsRecord(terms))));
}

export function readLock(wire: Uint8Array): Lock {
  const fields = decode(wire) as unknown as [Uint8Array, TermsRecord, ...unknown[]];
  const [id, terms, owner, payer, openedMs, , decision, status, share, isClosed] = fields;
  const state = { openedMs, decision, status, share, isClosed };
  return { id: hex(id), terms: readTerms(terms), points: { owner, payer }, ...state } as Lock;
}

type TermsRecord = ReturnType<typeof termsRecord>;

function readTerms([direction, trader, solver, token, units, ...rest]: TermsRecord): Terms {
  const [chain, asset, payment, gas, address, turnMs, expiresMs, salt] = rest;
  const accounts = { trader: hex(trader), solver: hex(solver), address };
  const amounts = { units: BigInt(units), payment: BigInt(payment), gas: BigInt(gas) };
  return { direction, ...accounts, token, chain, asset, ...amounts, turnMs, expiresMs, salt };
}

export function tradersSide({ direction }: Terms): Side {
  return direction === "deposit" ? "payer" : "owner";
}

/** The turn at a time of the locks' clock. A confirmation ends the first one early. */
export function turnAt({ terms, openedMs, decision }: Lock, clockMs: number): Turn {
  let endsMs = openedMs;
  for (const [index, side] of TURNS.entries()) {
    const lengthMs = terms.turnMs * (side === tradersSide(terms) ? TRADER_TURN_FACTOR : 1);
    endsMs += lengthMs;
    if (clockMs < endsMs && (index > 0 || decision !== "confirmed")) {
      return { number: index + 1, side, endsMs, lengthMs };
    }
  }
  return { number: TURNS.length + 1, side: "payer", endsMs: Infinity, lengthMs: 0 };
}

/** The side that has the whole joint key, because the other one has published its share. */
export function keyHolder({ share, status }: Lock): Side | null {
  return share && (status === "taken" ? "owner" : "payer");
}
