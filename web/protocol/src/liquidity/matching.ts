// What a market order would get from book and pool, as in `primitives.liquidity.lots`.

import type { Side } from "../actions.ts";
import { STEPS_MAX } from "../amounts.ts";
import type { SpotMarket } from "../markets.ts";
import { ceilDiv, FINE, HIGHEST_ROOT, LOWEST_ROOT, max, min, PPM, rootOf } from "./arithmetic.ts";
import { type Curve, type Point, walk } from "./curve.ts";

type Level = readonly [price: number, lots: number];

/** A continuous spot market with all that it offers. */
export interface Venue {
  market: SpotMarket;
  curve: Curve;
  /** Resting orders without the pool, the best first. */
  bids: readonly Level[];
  asks: readonly Level[];
  /** The lowest and the highest price of a trade, if the market limits them. */
  band: readonly [number, number] | null;
  takerPpm: number;
}

/** So many `lots` for `ticks` together, after which the pool is at `end`. */
export interface Fill {
  lots: bigint;
  ticks: bigint;
  end: Point;
}

export const LOTS_MAX = BigInt(STEPS_MAX);
const TICKS_MAX = BigInt(STEPS_MAX);
const FREE_SWAPS_MAX = 3; // up to one price; if rounding needs more, each costs a step

/** How many of `lots` would trade now, for at most `budget` ticks together. */
export function match(venue: Venue, side: Side, lots: bigint, budget = lots * TICKS_MAX): Fill {
  const [low, high] = venue.band ?? [1, STEPS_MAX];
  const isBuy = side === "buy";
  const order = new Taker(venue, isBuy, lots, budget);
  for (const [price, size] of isBuy ? venue.asks : venue.bids) {
    if (price < low || price > high) break;
    const goesOn =
      order.takePool(BigInt(isBuy ? price - 1 : price + 1)) &&
      order.takeLevel(BigInt(price), BigInt(size));
    if (!goesOn) return order.fill;
  }
  order.takePool(BigInt(isBuy ? high : low));
  return order.fill;
}

/** An order on its way through the offers. */
class Taker {
  readonly fill: Fill;
  readonly #curve: Curve;
  readonly #isBuy: boolean;
  readonly #lot: bigint;
  readonly #tick: bigint;
  #missing: bigint;
  #budget: bigint;

  constructor({ curve, market }: Venue, isBuy: boolean, lots: bigint, budget: bigint) {
    this.fill = { lots: 0n, ticks: 0n, end: curve.point };
    this.#curve = curve;
    this.#isBuy = isBuy;
    this.#lot = market.grid.lotUnits * FINE;
    this.#tick = market.grid.tickUnits * FINE;
    this.#missing = lots;
    this.#budget = budget;
  }

  /** Trade with resting orders; whether the order goes on behind them. */
  takeLevel(price: bigint, size: bigint): boolean {
    const lots = min(min(size, this.#missing), this.#budget / price);
    this.#add({ lots, ticks: lots * price, end: this.fill.end });
    return lots === size && this.#missing > 0n;
  }

  /** Trade the pool's lots up to a price; whether the order goes on behind them. */
  takePool(limit: bigint): boolean {
    for (let swaps = 1; this.#missing > 0n; swaps++) {
      const next = this.#swap(1n);
      if (!next || !this.#isWithin(next, limit)) return true;
      if (next.ticks > this.#budget) return false;
      const swap = this.#allButLast(limit, next.ticks) ?? next;
      if (swaps > FREE_SWAPS_MAX) swap.end.steps++;
      this.#add(swap);
    }
    return false;
  }

  #add({ lots, ticks, end }: Fill): void {
    this.fill.lots += lots;
    this.fill.ticks += ticks;
    this.fill.end = end;
    this.#missing -= lots;
    this.#budget -= ticks;
  }

  #isWithin({ lots, ticks }: Fill, limit: bigint): boolean {
    return this.#isBuy ? ticks <= limit * lots : ticks >= limit * lots;
  }

  /** One swap of several lots. The last one is left to trade at its own price. */
  #allButLast(limit: bigint, first: bigint): Fill | null {
    const net = PPM - BigInt(this.#curve.feePpm);
    const [over, under] = this.#isBuy ? [net, PPM] : [PPM, net];
    const edge = rootOf(limit * this.#tick * over, this.#lot * under);
    const reached = this.#walk(-this.#missing * this.#lot, edge).base / this.#lot;
    let swap = this.#several(reached - 1n, first);
    if (swap && swap.ticks > this.#budget) {
      const onCurve = this.#walk(this.#budget * this.#tick).base / this.#lot;
      const paid = (this.#isBuy ? min : max)(onCurve, this.#budget / first);
      swap = this.#several(min(paid, swap.lots) - 1n, first);
    }
    return swap && swap.ticks <= this.#budget && this.#isWithin(swap, limit) ? swap : null;
  }

  /** No lot is better than the `first`. */
  #several(lots: bigint, first: bigint): Fill | null {
    const swap = lots > 1n ? this.#swap(lots) : null;
    return swap && { ...swap, ticks: (this.#isBuy ? max : min)(swap.ticks, first * lots) };
  }

  #swap(lots: bigint): Fill | null {
    const { base, quote, end } = this.#walk(-lots * this.#lot);
    const most = lots * TICKS_MAX;
    const ticks = this.#isBuy ? ceilDiv(quote, this.#tick) : min(quote / this.#tick, most);
    return base === lots * this.#lot && ticks > 0n && ticks <= most ? { lots, ticks, end } : null;
  }

  /** `amount` is of the quote token, or below 0 of the base token. */
  #walk(amount: bigint, limit = this.#isBuy ? HIGHEST_ROOT - 1n : LOWEST_ROOT + 1n) {
    return walk(this.#curve, this.fill.end, this.#isBuy, this.#isBuy ? amount : -amount, limit);
  }
}
