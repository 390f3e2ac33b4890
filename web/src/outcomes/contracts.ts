// The arithmetic of contracts, as in outcry/features/outcomes. Prices are hundredths of a payout.

import {
  CONTRACT_TICKS,
  type OutcomeAnswer,
  type OutcomeBookView,
  type OutcomeOrder,
  type OutcomeOrderView,
  type OutcomeTermsView,
  parseUnits,
  type Side,
  type Token,
  type Units,
} from "@outcry/protocol";
import { PPM } from "../ui/format.ts";

export const ANSWERS = ["yes", "no"] as const;
export const PRICE_PLACES = 2;

export type Terms = Omit<OutcomeTermsView, "token"> & { token: Token };

export interface Level {
  price: number;
  size: Units;
}

/** The price of an answer if Yes has this one. */
export function ticksOf(answer: OutcomeAnswer, yesTicks: Units): number {
  return answer === "yes" ? Number(yesTicks) : CONTRACT_TICKS - Number(yesTicks);
}

/** The book in the prices of an answer, the best first. */
export function bookOf(answer: OutcomeAnswer, { bids, asks }: OutcomeBookView) {
  const levels = (side: typeof bids): Level[] =>
    side.map(([price, size]) => ({ price: ticksOf(answer, price), size }));
  return answer === "yes"
    ? { bids: levels(bids), asks: levels(asks) }
    : { bids: levels(asks), asks: levels(bids) };
}

/** The best price at which somebody else would trade with this side; `own` are of this market. */
export function bestOffer(
  side: Side,
  answer: OutcomeAnswer,
  book: OutcomeBookView,
  own: Pick<OutcomeOrderView, "answer" | "price" | "remaining">[],
): number | undefined {
  const ownSize = ({ price }: Level) =>
    own
      .filter((order) => ticksOf(order.answer, order.price) === ticksOf(answer, price))
      .reduce((sum, { remaining }) => sum + Number(remaining), 0);
  const levels = bookOf(answer, book)[side === "buy" ? "asks" : "bids"];
  return levels.find((level) => Number(level.size) > ownSize(level))?.price;
}

/** In units: an order's value at its limit, its highest fee, and its contracts' full payout. */
export function sumsOf(
  { price, size, lifetime }: Pick<OutcomeOrder, "price" | "size" | "lifetime">,
  terms: Pick<Terms, "contract_units" | "taker_ppm">,
) {
  const payout = BigInt(size) * BigInt(terms.contract_units);
  const rate = lifetime === "post_only" ? 0n : BigInt(terms.taker_ppm);
  const fee = (payout * rate + BigInt(PPM - 1)) / BigInt(PPM);
  return { value: (payout * BigInt(price)) / BigInt(CONTRACT_TICKS), fee, payout };
}

/** A typed number in units of its last place, if that is from 1 to `most`; otherwise 0. */
export function countIn(text: string, places: number, most: number): number {
  const count = parseUnits(text, places) ?? 0n;
  return count <= most ? Number(count) : 0;
}

/** A typed threshold, which may be negative, in a feed's steps such as "0.1"; null if invalid. */
export function thresholdIn(text: string, step: string): number | null {
  const unsigned = text.replace(/^\s*[-−]/, "");
  const steps = parseUnits(unsigned, step.split(".")[1]?.length ?? 0);
  if (steps === null || steps > Number.MAX_SAFE_INTEGER) return null;
  return Number(unsigned === text ? steps : -steps);
}
