// The best route of a conversion, planned as in `features.amm.rules.conversions`. No node is asked,
// so none learns the amount.

import type { Conversion, Side } from "../actions.ts";
import { UNITS_MAX } from "../amounts.ts";
import { ROUTE_MARKETS_MAX } from "../checks.ts";
import type { Token } from "../tokens.ts";
import { ceilDiv, max, min, PPM } from "./arithmetic.ts";
import type { Point } from "./curve.ts";
import { LOTS_MAX, match, type Venue } from "./matching.ts";

/** `units` are the input, or the output if that is exact. */
export interface SwapRequest {
  from: number;
  to: number;
  units: bigint;
  isExactOutput: boolean;
}

/** A market of a route, with the taker's rate there. */
export interface Hop {
  venue: Venue;
  side: Side;
  from: Token;
  to: Token;
  ppm: bigint;
}

/** An order of a conversion. `got` is after its `fee`, and then the pool is at `end`. */
export interface Leg extends Hop {
  given: bigint;
  got: bigint;
  fee: bigint;
  end: Point;
}

export interface Quote {
  request: SwapRequest;
  legs: Leg[];
  given: bigint;
  got: bigint;
}

const CONVERSION_PPM_MAX = 3_000; // the network's fees on all markets of a route together
const ROUTES_MAX = 200; // that are compared, the shortest first

/** The route that gets most, or gives least; null if none can fill the request. */
export function bestQuote(venues: readonly Venue[], request: SwapRequest): Quote | null {
  const merit = ({ given, got }: Quote) => (request.isExactOutput ? -given : got);
  let best: Quote | null = null;
  for (const hops of routesOf(venues, request.from, request.to)) {
    const quote = quoteOf(hops, request);
    if (quote && (!best || merit(quote) > merit(best))) best = quote;
  }
  return best;
}

/** The routes between two tokens that visit no token twice. */
export function routesOf(venues: readonly Venue[], from: number, to: number): Hop[][] {
  const onwards = (token: number, seen: number[], length: number): Hop[][] =>
    venues.flatMap((venue) => {
      const { base, quote } = venue.market;
      if (token !== base.id && token !== quote.id) return [];
      const hop = hopOf(venue, token === base.id ? "sell" : "buy", length);
      if (seen.includes(hop.to.id)) return [];
      if (seen.length === length) return hop.to.id === to ? [[hop]] : [];
      return onwards(hop.to.id, [...seen, hop.to.id], length).map((rest) => [hop, ...rest]);
    });
  const lengths = Array.from({ length: ROUTE_MARKETS_MAX }, (_, place) => place + 1);
  return lengths.flatMap((length) => onwards(from, [from], length)).slice(0, ROUTES_MAX);
}

/** The terms of a quote, with a bound that lets the other amount be so much worse. */
export function conversionOf({ request, legs, given, got }: Quote, slippagePpm: number) {
  const { from: token, units, isExactOutput } = request;
  const give = isExactOutput ? atMost(given, slippagePpm) : units;
  const get = isExactOutput ? units : max(1n, atLeast(got, slippagePpm));
  const markets = legs.map(({ venue }) => venue.market.id);
  return { token, markets, give, get, isExactOutput } satisfies Conversion;
}

export function atMost(units: bigint, slippagePpm: number): bigint {
  return min(UNITS_MAX, units + (units * BigInt(slippagePpm)) / PPM);
}

export function atLeast(units: bigint, slippagePpm: number): bigint {
  return units - (units * BigInt(slippagePpm)) / PPM;
}

/** By how many millionths these orders get less than at the price of their first lots. */
export function impactPpm(legs: readonly Leg[]): number {
  const rate = ({ given, got, fee }: Leg) => Number(got + fee) / Number(given);
  const kept = legs.reduce((part, leg) => (part * rate(leg)) / rate(legOf(leg, 1n) ?? leg), 1);
  return Math.max(0, Math.round((1 - kept) * Number(PPM)));
}

/** A market as one of so many in a route. */
export function hopOf(venue: Venue, side: Side, length: number): Hop {
  const { base, quote } = venue.market;
  const [from, to] = side === "buy" ? [quote, base] : [base, quote];
  const ppm = BigInt(Math.min(venue.takerPpm, Math.floor(CONVERSION_PPM_MAX / length)));
  return { venue, side, from, to, ppm };
}

/** The order for so many lots; null if it cannot be filled. */
export function legOf(hop: Hop, lots: bigint): Leg | null {
  if (lots <= 0n || lots > LOTS_MAX) return null;
  const fill = match(hop.venue, hop.side, lots);
  if (fill.lots < lots) return null;
  const { lotUnits, tickUnits } = hop.venue.market.grid;
  const [base, quote] = [lots * lotUnits, fill.ticks * tickUnits];
  const [given, gross] = hop.side === "buy" ? [quote, base] : [base, quote];
  const fee = (gross * hop.ppm) / PPM;
  return { ...hop, given, got: gross - fee, fee, end: fill.end };
}

function quoteOf(hops: readonly Hop[], request: SwapRequest): Quote | null {
  const { units, isExactOutput } = request;
  const legs: Leg[] = [];
  for (const hop of isExactOutput ? hops.toReversed() : hops) {
    const before = legs.at(-1);
    const leg = isExactOutput
      ? getting(hop, before?.given ?? units)
      : giving(hop, before?.got ?? units);
    if (!leg) return null;
    legs.push(leg);
  }
  if (isExactOutput) legs.reverse();
  return { request, legs, given: legs[0]?.given ?? 0n, got: legs.at(-1)?.got ?? 0n };
}

/** The largest order that gives at most `units`. */
function giving(hop: Hop, units: bigint): Leg | null {
  if (hop.side === "sell") return legOf(hop, units / hop.venue.market.grid.lotUnits);
  const lots = lotsFor(hop, units);
  let leg = legOf(hop, lots);
  if (!leg) return null;
  // As one order, the lots are rounded differently. And the money must end, not the offers.
  if (leg.given > units) leg = legOf(hop, lots - 1n);
  else if ((units - leg.given) * lots >= leg.given && !legOf(hop, lots + 1n)) return null;
  return leg && leg.given <= units ? leg : null;
}

/** The smallest order that gets at least `units`. */
function getting(hop: Hop, units: bigint): Leg | null {
  const gross = ((units - 1n) * PPM) / (PPM - hop.ppm) + 1n;
  if (hop.side === "buy") return legOf(hop, ceilDiv(gross, hop.venue.market.grid.lotUnits));
  const lots = lotsFor(hop, gross - 1n) + 1n;
  return [legOf(hop, lots), legOf(hop, lots + 1n)].find((leg) => leg && leg.got >= units) ?? null;
}

function lotsFor({ venue, side }: Hop, units: bigint): bigint {
  return match(venue, side, LOTS_MAX, units / venue.market.grid.tickUnits).lots;
}
