// Plans a new position, and the swap that brings its funds into the proportion of its range.

import type { Conversion, Provision } from "../actions.ts";
import { type Grid, STEPS_MAX } from "../amounts.ts";
import {
  ceilDiv,
  costOf,
  liquidityFor,
  type Pair,
  type Range,
  ratioAt,
  rootAt,
  rootOf,
} from "./arithmetic.ts";
import { LOTS_MAX, type Venue } from "./matching.ts";
import { conversionOf, hopOf, type Leg, legOf } from "./routes.ts";

export interface DepositRequest {
  range: Range;
  /** The most units to spend. */
  funds: Pair;
  /** In ticks, for a pool that has no liquidity at its price. */
  price?: number;
  slippagePpm: number;
}

export interface Deposit {
  /** It goes first, in the same envelope. */
  swap?: { leg: Leg; conversion: Conversion };
  provision: Provision & Pair;
  /** The pool's price as the position opens, and what the position then is and costs. */
  root: bigint;
  liquidity: bigint;
  cost: Pair;
}

const SAMPLE_LIQUIDITY = 1n << 192n; // so much that rounding leaves its proportion alone

/** The largest position that the funds pay for as they are. */
export function planDeposit({ market, curve }: Venue, request: DepositRequest): Deposit {
  const { range, funds, price, slippagePpm } = request;
  const root = price ? rootOfPrice(market.grid, price) : curve.point.root;
  const moved = (ppm: number) => priceAt(market.grid, root) * (1 + ppm / 1e6);
  const valid = (ticks: number) => Math.max(1, Math.min(STEPS_MAX, ticks));
  const lowest = price ?? valid(Math.floor(moved(-slippagePpm)));
  const highest = price ?? valid(Math.ceil(moved(slippagePpm)));
  const liquidity = liquidityFor(root, range, funds);
  const provision = { market: market.id, ...range, ...funds, lowest, highest };
  return { provision, root, liquidity, cost: costOf(root, range, liquidity) };
}

/** The largest position that the funds pay for after a swap in the same market, by bisection. */
export function planBalancedDeposit(venue: Venue, request: DepositRequest): Deposit {
  let best = planDeposit(venue, request);
  const hop = hopOf(venue, hasSpareBase(best) ? "sell" : "buy", 1);
  for (let [low, high] = [1n, LOTS_MAX]; low <= high; ) {
    const lots = (low + high) / 2n;
    const leg = legOf(hop, lots);
    const deposit = leg && depositAfter(leg, request);
    if (deposit && deposit.liquidity > best.liquidity) best = deposit;
    if (deposit && hasSpareBase(deposit) === (hop.side === "sell")) low = lots + 1n;
    else high = lots - 1n;
  }
  return best;
}

/** The tokens that a range holds, if the pool is at `root`. */
export function tokensIn({ lower, upper }: Range, root: bigint): (keyof Pair)[] {
  if (root <= rootAt(lower)) return ["base"];
  return root >= rootAt(upper) ? ["quote"] : ["base", "quote"];
}

/** The units of the other token that go with `units` of `token`; 0 if the range holds only one. */
export function counterpart(range: Range, root: bigint, token: keyof Pair, units: bigint): bigint {
  const sample = costOf(root, range, SAMPLE_LIQUIDITY);
  return (
    sample[token] && ceilDiv(units * sample[token === "base" ? "quote" : "base"], sample[token])
  );
}

export function rootOfPrice({ tickUnits, lotUnits }: Grid, ticks: number): bigint {
  return rootOf(BigInt(ticks) * tickUnits, lotUnits);
}

/** In ticks, not rounded. */
export function priceAt({ tickUnits, lotUnits }: Grid, root: bigint): number {
  return (ratioAt(root) * Number(lotUnits)) / Number(tickUnits);
}

/** It counts on no more than the swap's bounds promise; null if the funds do not cover those. */
function depositAfter(leg: Leg, request: DepositRequest): Deposit | null {
  const { venue, from, to, given, got } = leg;
  const isBuy = leg.side === "buy";
  const asked = { from: from.id, to: to.id, units: isBuy ? got : given, isExactOutput: isBuy };
  const conversion = conversionOf({ request: asked, legs: [leg], given, got }, request.slippagePpm);
  const base = request.funds.base + (isBuy ? conversion.get : -conversion.give);
  const quote = request.funds.quote + (isBuy ? -conversion.give : conversion.get);
  if (base < 0n || quote < 0n) return null;
  const after = { ...venue, curve: { ...venue.curve, point: leg.end } };
  return {
    ...planDeposit(after, { ...request, funds: { base, quote } }),
    swap: { leg, conversion },
  };
}

function hasSpareBase({ provision, root }: Deposit): boolean {
  const sample = costOf(root, provision, SAMPLE_LIQUIDITY);
  return provision.base * sample.quote > provision.quote * sample.base;
}
