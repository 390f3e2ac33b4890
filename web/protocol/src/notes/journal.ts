// The order that is under way, as all tabs and later visits see it. That makes it happen once:
//
// - An attempt is written down before it is sent, and a tab writes only over what it has read.
// - All attempts at a step spend the same notes or position, so one at most is executed.
// - Only the signed log says which one was.

import { Refused } from "../refused.ts";
import type { Amount } from "./entries.ts";
import type { Holdings } from "./holdings.ts";
import type { Order, Step } from "./orders.ts";
import type { Scan } from "./scanning.ts";
import { decrypt, encrypt } from "./storage.ts";

const PURPOSE = "page/order/1";

export interface Pending {
  order: Order;
  /** For each proof, as the owner has accepted them. */
  fees: Amount[];
  /** The log had so many when the last `step` was planned. */
  entries: number;
  step?: Step;
  attempts: { leaf: bigint; size: bigint }[];
}

/** `stored` differs after each write, also if nothing is pending. */
export interface Journal {
  pending: Pending | null;
  stored: Uint8Array | undefined;
}

export async function readJournal(holdings: Holdings): Promise<Journal> {
  const { name, secret } = holdings.record(PURPOSE);
  const stored = await holdings.store.get(name);
  return { pending: decrypt<Pending>(secret, stored), stored };
}

/** Replace what was read `before`. Throws E169 if another tab has written since. */
export async function writeJournal(
  holdings: Holdings,
  before: Journal,
  pending: Pending | null,
): Promise<Journal> {
  const { name, secret } = holdings.record(PURPOSE);
  const stored = encrypt(secret, pending);
  if (await holdings.store.swap(name, before.stored, stored)) return { pending, stored };
  const next = "look at your history before you send this again";
  throw new Refused("E169", "another tab has used this wallet meanwhile", next);
}

/** The part of an order's size that the log does not show yet. */
export function sizeLeft({ order, attempts }: Pending, { history }: Scan): bigint {
  const executed = attempts.filter(({ leaf }) => history.some((moved) => moved.leaf === leaf));
  return executed.reduce((left, { size }) => left - size, order.size);
}

/** Whether all that a step spends is still there, so that an attempt at it can be executed. */
export function isOpen({ parts }: Step, { notes, positions }: Scan): boolean {
  const held = new Set([...notes, ...positions].map(({ place }) => place));
  const spent = parts.flatMap((part) => [
    ...part.notes,
    ...(part.position ? [part.position.before] : []),
  ]);
  return spent.every(({ place }) => held.has(place));
}
