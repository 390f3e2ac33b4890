// What a debt is worth, and how far pledges must cover it: `@outcry/protocol/cover`.
//
// It computes as `primitives.notes.cover` and `features.notes.lib.changes`. Prices and the index are in
// 2^-32 units of the lent token; a debt is counted in shares, each of which is worth the index.

import type { LoansView } from "../views.ts";

export const ONE = 1n << 32n;
export const BORROWING_PERCENT = 70n; // of its pledges, that a debt may be after a loan
export const LIQUIDATION_PERCENT = 80n; // with more, it is liquidated
export const PENALTY_PERCENT = 5n; // of the debt, that a liquidation takes on top
const PPM = 1_000_000n;
const PRICE_MARGIN_PARTS = 200n; // a wallet's proof counts on prices that are one of so many lower,
const INDEX_MARGIN_MINUTES = 2n; // and on so long of the highest interest
const PRICE_DIGITS = 4; // that such a price is rounded down to
const INDEX_STEP = ONE >> 14n; // that such an index is rounded up to
const YEAR_MINUTES = 365n * 24n * 60n;
const AMOUNT_DIGITS = 3; // that a loan is rounded to

export interface Quote {
  /** Of one unit, by slot. */
  prices: readonly bigint[];
  index: bigint;
}

export interface Holdings {
  /** Units, by slot. */
  pledges: readonly bigint[];
  debt: bigint;
}

export function quoteIn({ pledges, lenders }: LoansView): Quote {
  return { prices: pledges.map(({ price }) => BigInt(price)), index: BigInt(lenders.index) };
}

/** In 2^-32 units. */
export function worth(pledges: readonly bigint[], prices: readonly bigint[]): bigint {
  return pledges.reduce((sum, units, slot) => sum + units * (prices[slot] ?? 0n), 0n);
}

/** What it takes to repay so many shares; rounded up. */
export function owedUnits(debt: bigint, index: bigint): bigint {
  return up(debt * index, ONE);
}

/** The pledges' part of those that the debt needs: below 100 it is weak. null without a debt. */
export function healthPercent({ pledges, debt }: Holdings, quote: Quote): number | null {
  const needed = debt * liquidationLimit(quote.index);
  return needed ? Number((worth(pledges, quote.prices) * 100n) / needed) : null;
}

/** How far all prices can fall together until it is weak; rounded down. null without a debt. */
export function fallPpm({ pledges, debt }: Holdings, quote: Quote): number | null {
  const [held, needed] = [worth(pledges, quote.prices), debt * liquidationLimit(quote.index)];
  if (!needed) return null;
  return held > needed ? Number(((held - needed) * PPM) / held) : 0;
}

/** What a liquidation leaves of the pledges: it takes the same part of each, rounded up. */
export function afterSeizure({ pledges, debt }: Holdings, { prices, index }: Quote): bigint[] {
  const held = worth(pledges, prices);
  const due = debt * up(index * (100n + PENALTY_PERCENT), 100n);
  const part = due < held ? up(due * ONE, held) : ONE;
  return pledges.map((units) => units - up(units * part, ONE));
}

/** The shares of debt that a wallet takes for some money: whole dollars, with three digits. */
export function roundedShares(units: bigint, index: bigint, dollar: bigint): bigint {
  const dollars = (2n * units * ONE + index * dollar) / (2n * index * dollar);
  const step = stepOf(dollars);
  const [steps, twiceRest] = [dollars / step, 2n * (dollars % step)];
  const goesUp = twiceRest > step || (twiceRest === step && steps % 2n === 1n); // a tie: to even
  return (goesUp ? steps + 1n : steps) * step * dollar;
}

/** The most of these shares that is 1, 2 or 5 times a power of ten `unit`s; 0 if none is. */
export function largestStandard(shares: bigint, unit: bigint): bigint {
  const power = 10n ** BigInt(String(shares / unit).length - 1) * unit;
  return [5n * power, 2n * power, power].find((part) => part <= shares) ?? 0n;
}

/** A price less its margin, rounded down to `PRICE_DIGITS`. */
function counted(price: bigint): bigint {
  const lower = price - up(price, PRICE_MARGIN_PARTS);
  const step = 10n ** BigInt(Math.max(0, String(lower).length - PRICE_DIGITS));
  return (lower / step) * step;
}

/** What a wallet makes its proofs for. They take a moment to arrive, and so have margins. */
export class Basis {
  readonly index: bigint;
  readonly later: bigint;
  readonly #prices: readonly bigint[];
  readonly #goodPrices: readonly bigint[];

  /** Unless all prices are good, only the `backing` slots count for a loan or for taking out. */
  constructor({ prices, index }: Quote, isGood: boolean, backing: readonly boolean[] = []) {
    this.index = index;
    const later = index + up(index * INDEX_MARGIN_MINUTES, YEAR_MINUTES);
    this.later = up(later, INDEX_STEP) * INDEX_STEP;
    this.#prices = prices.map(counted);
    this.#goodPrices = this.#prices.map((price, slot) => (isGood || backing[slot] ? price : 0n));
  }

  /** The units that so many shares of debt bring; both are below 0 for a repayment. */
  lent(shares: bigint): bigint {
    if (shares < 0n) return -owedUnits(-shares, this.later);
    return (shares * (this.index - (this.index % INDEX_STEP))) / ONE;
  }

  /** What a proof shows the pledges to be worth for each share of debt, and at which prices. */
  cover(change: "relief" | "risk"): { limit: bigint; prices: readonly bigint[] } {
    return change === "relief"
      ? { limit: liquidationLimit(this.later), prices: this.#prices }
      : { limit: borrowingLimit(this.later), prices: this.#goodPrices };
  }

  /** Whether a position may be so after a pledge was added or a debt repaid. */
  allowsRelief({ pledges, debt }: Holdings): boolean {
    return worth(pledges, this.#prices) >= debt * liquidationLimit(this.later);
  }

  /** Whether it may be so after a loan, or after a pledge was taken out. */
  allowsRisk(position: Holdings): boolean {
    return this.#spare(position) >= 0n;
  }

  /** The largest round amount of money that a position can borrow. */
  borrowable(position: Holdings, dollar: bigint): bigint {
    const shares = this.#spare(position) / borrowingLimit(this.later);
    const dollars = (shares * this.index) / ONE / dollar;
    const step = stepOf(dollars);
    for (let tried = dollars - (dollars % step); tried > 0n; tried -= step) {
      if (roundedShares(tried * dollar, this.index, dollar) <= shares) return tried * dollar;
    }
    return 0n;
  }

  /** How many units can leave the pledge in a slot. */
  removable(position: Holdings, slot: number): bigint {
    const [spare, held] = [this.#spare(position), position.pledges[slot] ?? 0n];
    const price = this.#goodPrices[slot];
    if (spare < 0n) return 0n;
    return price && spare / price < held ? spare / price : held;
  }

  #spare({ pledges, debt }: Holdings): bigint {
    return worth(pledges, this.#goodPrices) - debt * borrowingLimit(this.later);
  }
}

function borrowingLimit(index: bigint): bigint {
  return up(index * 100n, BORROWING_PERCENT);
}

function liquidationLimit(index: bigint): bigint {
  return (index * 100n) / LIQUIDATION_PERCENT;
}

function stepOf(dollars: bigint): bigint {
  return 10n ** BigInt(Math.max(0, String(dollars).length - AMOUNT_DIGITS));
}

/** The quotient of numbers that are not negative, rounded up. */
export function up(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}
