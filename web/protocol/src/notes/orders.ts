// What an owner can ask of a wallet, and the steps that it takes: each is one action.

import { Basis, largestStandard, quoteIn } from "../loans/cover.ts";
import type { OwnPosition } from "../loans/positions.ts";
import { Refused } from "../refused.ts";
import type { LoansView } from "../views.ts";
import { type Amount, sums } from "./entries.ts";
import type { PrivateAddress } from "./keys.ts";
import {
  type Coin,
  commonOrigin,
  cover,
  forPayment,
  forPosition,
  forWithdrawal,
  largestFirst,
  most,
  NOTES_PER_PROOF,
  originsOf,
  unitsOf,
} from "./planning.ts";

const STEPS_MAX = 100; // an order that takes more is refused with E194
const INDEX_PARTS = 100n; // if the index has grown by more than one of so many, an order ends: E135

/**
 * `size` is units of the `token`, but shares of debt for a loan or a repayment, and 1 for an opening.
 * Shares pay no fees: theirs comes out of the proceeds, in the `feeToken`. The `index` is that by
 * which an amount of money became the `size`.
 */
export type Order = { token: number; size: bigint } & (
  | { kind: "pay"; payee: PrivateAddress; memo: string }
  | { kind: "withdraw"; recipient: Uint8Array }
  | { kind: "lend"; into: number }
  | { kind: "redeem" | "redeemShares"; feeToken: number }
  | { kind: "open"; watchKey: Uint8Array }
  | { kind: "add" | "takeOut"; position: number; slot: number }
  | { kind: "borrow" | "repay"; position: number; dollar: bigint; index?: bigint }
  | { kind: "buyShares"; most: Amount[] }
);

/** The public terms on which a position changes, as in `primitives.notes.operations`. */
export interface Change {
  slot: number | null;
  gains: boolean;
  lent: bigint;
  debt: bigint;
  limit: bigint;
  prices: readonly bigint[];
}

/** One proof: its `notes` give `units` and the `fee`, if that is in their token. */
export interface Part extends Amount {
  notes: Coin[];
  fee: Amount;
  position?: { before: OwnPosition; change: Change };
}

/** It moves so much of an order's `size`; with 0 it merges two notes. */
export interface Step {
  size: bigint;
  parts: Part[];
}

/** What a step is planned from. `fees` are for one proof; `loans` is there if the order needs it. */
export interface Means {
  notes: readonly Coin[];
  positions: readonly OwnPosition[];
  fees: readonly Amount[];
  loans?: LoansView;
}

export interface Cost {
  proofs: number;
  fees: Amount[];
  /** Whether it joins money of different origins, which can then not be shown any more. */
  mixesOrigins: boolean;
}

export function feeTokens(order: Order): number[] {
  if (order.kind === "buyShares") return order.most.map(({ token }) => token);
  return ["feeToken" in order ? order.feeToken : order.token];
}

/** The units that stay in the wallet as a new note. */
export function changeOf({ notes, token, units, fee }: Part): bigint {
  return unitsOf(notes) - units - (fee.token === token ? fee.units : 0n);
}

/** The size with which an order takes all notes of its token that are worth a fee. */
export function wholeSize(order: Order, means: Means): bigint {
  const [notes, fee] = [largestFirst(means.notes, order.token), unitsOf(means.fees)];
  if (order.kind === "redeem")
    return unitsOf(notes.filter(({ units }) => isWorthFee(units, means)));
  if (order.kind === "redeemShares") return unitsOf(notes);
  return most(notes, fee, "position" in order ? 1 : NOTES_PER_PROOF);
}

/** Plan all steps of an order. Throws E190 if the notes do not cover them. */
export function costOf(order: Order, means: Means): Cost {
  const steps: Step[] = [];
  let { notes } = means;
  if (order.size <= 0n) throw tooSmall();
  for (let left = order.size; left > 0n; ) {
    const step = nextStep(order, left, { ...means, notes });
    if (steps.push(step) > STEPS_MAX) {
      throw new Refused("E194", `this takes more than ${STEPS_MAX} proofs`, "send less at a time");
    }
    left -= step.size;
    for (const part of step.parts) {
      const change = {
        place: -1,
        token: part.token,
        units: changeOf(part),
        origin: commonOrigin(part.notes),
      };
      notes = [...notes, change].filter((note) => note.units && !part.notes.includes(note));
    }
  }
  const parts = steps.flatMap((step) => step.parts);
  const mixesOrigins = steps.some((step) => originsOf(notesOf(step)).length > 1);
  return { proofs: parts.length, fees: sums(parts.map(({ fee }) => fee)), mixesOrigins };
}

export function notesOf({ parts }: Step): Coin[] {
  return parts.flatMap(({ notes }) => notes);
}

/** The next step towards what is `left` of an order: a merge, if that needs too many notes. */
export function nextStep(order: Order, left: bigint, means: Means): Step {
  const step = withoutMerges(order, left, means);
  const crowded = step.parts.find(
    ({ notes, position }) => notes.length > (position ? 1 : NOTES_PER_PROOF),
  );
  if (!crowded) return step;
  const { token, fee, notes } = crowded;
  return { size: 0n, parts: [{ token, units: 0n, fee, notes: notes.slice(0, NOTES_PER_PROOF) }] };
}

function withoutMerges(order: Order, size: bigint, means: Means): Step {
  if ("position" in order) return positionStep(order, size, means);
  if ("feeToken" in order) return redemption(order, size, means);
  if (order.kind === "buyShares") return { size, parts: purchase(order.most, means) };
  const amount = { token: order.token, units: order.kind === "open" ? 0n : size };
  return {
    size,
    parts: [partFor(amount, order.kind === "withdraw" ? forWithdrawal : forPayment, means)],
  };
}

function partFor({ token, units }: Amount, choose: typeof cover, means: Means): Part {
  const fee = feeIn(token, means);
  const notes = choose(largestFirst(means.notes, token), units, fee.units);
  if (!notes) throw tooSmall();
  return { token, units, fee, notes };
}

/** Both tokens come from one origin if they can, since the shares have only one. */
function purchase(amounts: Amount[], means: Means): Part[] {
  const covers = (notes: Coin[]) =>
    amounts.every(
      ({ token, units }) => most(largestFirst(notes, token), feeIn(token, means).units) >= units,
    );
  const origins = originsOf(means.notes).sort((one, other) => Number(!one) - Number(!other));
  const groups = origins.map((one) => means.notes.filter(({ origin }) => origin === one));
  const notes = groups.find(covers) ?? means.notes;
  return amounts.map((amount) => partFor(amount, forPayment, { ...means, notes }));
}

/**
 * Shares are never merged: more notes take more redemptions. Those of a fund leave from one note
 * at a time, so origins never mix, and no size shows that its owner has bought twice.
 */
function redemption(
  { kind, token, feeToken }: Order & { feeToken: number },
  left: bigint,
  means: Means,
): Step {
  const held = largestFirst(means.notes, token);
  const largest = held.slice(0, kind === "redeem" ? NOTES_PER_PROOF : 1);
  const possible = left < unitsOf(largest) ? left : unitsOf(largest);
  const size = kind === "redeem" ? possible : largestStandard(possible, 1n);
  const notes = cover(held, size, 0n);
  if (!notes) throw tooSmall();
  if (kind === "redeem" && !isWorthFee(size, means)) {
    throw new Refused(
      "E194",
      "some of these shares are not worth their fee",
      "choose another amount, or all",
    );
  }
  return { size, parts: [{ token, units: size, fee: feeIn(feeToken, means), notes }] };
}

/** A debt changes by standard numbers, so that no amount connects a loan with its repayment. */
function positionStep(order: Order & { position: number }, left: bigint, means: Means): Step {
  const [before, { loans }, { kind, token }] = [means.positions[order.position - 1], means, order];
  if (!before || !loans) throw new Refused("E191", "the wallet has no such position", "open one");
  const isGood = loans.pledges.every(({ is_good }) => is_good);
  const basis = new Basis(
    quoteIn(loans),
    isGood,
    loans.pledges.map(({ backs_loans }) => backs_loans === true),
  );
  if ("index" in order && order.index) checkIndex(order.index, basis.index);
  const size = "dollar" in order ? largestStandard(left, order.dollar) : left;
  const signed = kind === "add" || kind === "borrow" ? size : -size;
  const [slot, debt] = "slot" in order ? [order.slot, 0n] : [null, signed];
  const { limit, prices } = basis.cover(kind === "add" || kind === "repay" ? "relief" : "risk");
  const change: Change = {
    slot,
    gains: kind !== "takeOut",
    lent: basis.lent(debt),
    debt,
    limit,
    prices: before.pledges.map((_, at) => prices[at] ?? 0n),
  };
  const part = partFor({ token, units: debt ? -change.lent : signed }, forPosition, means);
  return { size, parts: [{ ...part, position: { before, change } }] };
}

/** The exchange checks a proof's index. So a node cannot show a low one to enlarge a loan. */
function checkIndex(shown: bigint, present: bigint): void {
  if (present <= shown + shown / INDEX_PARTS) return;
  const message = "the interest index is higher than when this was planned";
  throw new Refused("E135", message, "look at the position, and begin anew");
}

function isWorthFee(shares: bigint, { loans, fees }: Means): boolean {
  const { value = 0, supply = 0 } = loans?.lenders ?? {};
  return (shares * BigInt(value)) / (BigInt(supply) || 1n) > unitsOf(fees);
}

function feeIn(token: number, { fees }: Means): Amount {
  return fees.find((fee) => fee.token === token) as Amount;
}

function tooSmall(): Refused {
  return new Refused(
    "E190",
    "your notes do not cover the amount and the fees",
    "choose less, or shield more",
  );
}
