// What a side of a swap does next: `features.crosschain.lib.policy`, which has the reasons.

import { keyHolder, type Lock, type Side, type Turn, turnAt } from "./locks.ts";

const PAYING_MS = 120_000; // after the terms expire; then the payer sends no payment
export const PATIENCE_MS = 240_000; // likewise; then the owner cancels unless it is in a block

/** What two endpoints see at the joint address; "missing" is less than half. */
export type Payment = "unknown" | "missing" | "short" | "pending" | "final";
/** What a payer has stored about its payment; "unknown" if another program began the swap. */
export type Paying = "unknown" | "unsigned" | "signed" | "declined";
export type Move = "wait" | "pay" | "confirm" | "cancel" | "return" | "take" | "sweep" | "done";

/** What a side knows beside the lock, which it saw at `clockMs` and `timeMs`, `ageMs` ago. */
export interface Evidence {
  clockMs: number;
  timeMs: number;
  ageMs: number;
  payment: Payment;
  paying: Paying;
  backsOut: boolean;
}

/** "pay" and "take" are safe only on a state that validators signed. */
export function nextMove(lock: Lock, side: Side, seen: Evidence): Move {
  if (lock.status !== "open") return keyHolder(lock) === side ? "sweep" : "done";
  return (side === "owner" ? ownersMove : payersMove)(lock, turnAt(lock, seen.clockMs), seen);
}

function ownersMove({ decision, terms }: Lock, turn: Turn, seen: Evidence): Move {
  if (turn.side !== "owner") return "wait";
  if (turn.number > 1 || decision === "cancelled") {
    return hasLeft(1, turn, seen) || seen.payment === "missing" ? "take" : "wait";
  }
  if (seen.payment === "final") return "confirm";
  const isUnpaid = seen.payment === "missing" || seen.payment === "short";
  const isOverdue = isUnpaid && isPast(terms.expiresMs + PATIENCE_MS, seen);
  return seen.backsOut || isOverdue || !hasLeft(2, turn, seen) ? "cancel" : "wait";
}

function payersMove({ decision, terms }: Lock, turn: Turn, seen: Evidence): Move {
  const { paying, payment } = seen;
  const isEarly =
    turn.number === 1 && hasLeft(3, turn, seen) && !isPast(terms.expiresMs + PAYING_MS, seen);
  const isWanted = isEarly && decision === "undecided" && !seen.backsOut;
  if (isWanted && (paying === "unsigned" || paying === "signed")) {
    return payment === "pending" || payment === "final" ? "wait" : "pay";
  }
  if ((paying === "unsigned" || paying === "declined") && decision !== "confirmed") return "return";
  return turn.side === "payer" && hasLeft(1, turn, seen) ? "take" : "wait";
}

function hasLeft(quarters: number, turn: Turn, seen: Evidence): boolean {
  return 4 * (turn.endsMs - seen.clockMs - seen.ageMs) > quarters * turn.lengthMs;
}

function isPast(timeMs: number, seen: Evidence): boolean {
  return seen.timeMs + seen.ageMs >= timeMs;
}
