// The margin that an order needs in a perpetual market, by the rules of docs/trading/perpetuals.md.
// The form needs it at each keystroke, and for money that is not in the margin yet.

import type { MarginView, PerpetualView, Side } from "@outcry/protocol";

export const PPM = 1_000_000n;
const BAND_PERCENT = 5; // no order trades or rests at a price that is so much worse than the mark
const MARK_TICKS_MAX = 2 ** 31 - 1;

export type Terms = Pick<PerpetualView, "symbol" | "tick_units" | "tiers" | "collateral">;

/** What an account, or its isolated subaccount, has in one market. */
export interface Stake {
  terms: Terms;
  mark: number;
  /** Its free margin, which can be below 0. */
  free: bigint;
  /** The lots of its position, below 0 if that is short, and those of its open orders. */
  position: number;
  open: Record<Side, number>;
  /** The leverage in force, and the one that the order is to have. */
  leverage: number;
  chosen: number;
  /** The market's open interest and its limits, once they are known. */
  interest?: Pick<PerpetualView, "open_interest" | "limits"> | null;
}

export function roundedUp(over: bigint, under: bigint): bigint {
  return (over + under - 1n) / under;
}

export function positive(units: bigint): bigint {
  return units > 0n ? units : 0n;
}

export function smaller(one: bigint, other: bigint): bigint {
  return one < other ? one : other;
}

/** The highest number from 0 to `most` for which something holds, if it does for all below. */
export function highest(most: number, holds: (count: number) => boolean): number {
  let [low, high] = [0, most];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (holds(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The lots that can be traded on a side before the position turns round. */
export function closable({ position }: Stake, side: Side): number {
  return Math.max(0, side === "sell" ? position : -position);
}

/** By how much the initial margin grows with an order, without its fee; null if it only closes. */
export function addedMargin(stake: Stake, side: Side, lots: number): bigint | null {
  const open = { ...stake.open, [side]: stake.open[side] + lots };
  if (open[side] <= closable(stake, side)) return null;
  const chosen = allowed(stake, stake.chosen, Math.max(0, lots - closable(stake, side)));
  return initial(stake, open, chosen) - initial(stake, stake.open, stake.leverage);
}

/** A leverage, or less if `opened` more lots leave the open interest above its threshold. */
function allowed({ interest }: Stake, leverage: number, opened = 0): number {
  if (!interest?.limits || interest.open_interest + opened <= interest.limits.threshold)
    return leverage;
  return Math.min(leverage, interest.limits.leverage);
}

/** An order that is filled whole: its lots, below 0 for a sale, and what it adds to the cash. */
export interface Filling {
  lots: number;
  cash: bigint;
}

/**
 * The liquidation price of the position in `margin` after an order; null if there is none.
 *
 * A node could compute this, but would then know the order before it is sealed.
 */
export function liquidationAfter(
  margin: MarginView | undefined,
  { terms, mark }: Pick<Stake, "terms" | "mark">,
  { lots, cash }: Filling,
): number | null {
  const before = margin?.positions.find(({ market }) => market === terms.symbol);
  const size = (before?.size ?? 0) + lots;
  const { collateral } = terms;
  const units = margin?.collateral.find(({ token }) => token === collateral?.token)?.units ?? 0;
  const posted = BigInt(units) / BigInt(collateral?.lot_units ?? 1);
  const own = (held: number, at: number) => {
    const worth = BigInt(at) * BigInt(terms.tick_units);
    const backing = (posted * worth * (PPM - BigInt(collateral?.haircut_ppm ?? 0))) / PPM;
    const needed = roundedUp(tiered(terms, BigInt(Math.abs(held)) * worth), 2n * PPM);
    return BigInt(held) * worth + backing - needed;
  };
  const slack = BigInt(margin?.equity ?? 0) - BigInt(margin?.maintenance ?? 0);
  const others = slack + cash - own(before?.size ?? 0, before?.mark ?? mark);
  const isShort = (at: number) => others + own(size, at) < 0n;
  if (size === 0) return null;
  if (size > 0) return highest(MARK_TICKS_MAX, isShort) || null;
  const safe = highest(MARK_TICKS_MAX, (at) => !isShort(at));
  return safe < MARK_TICKS_MAX ? safe + 1 : null;
}

/** The initial margin of the position with these open orders. */
export function initial(stake: Stake, open: Stake["open"], leverage: number): bigint {
  const { terms, mark, position } = stake;
  const lots = Math.max(Math.abs(position + open.buy), Math.abs(position - open.sell));
  const value = BigInt(lots) * BigInt(mark) * BigInt(terms.tick_units);
  const byTiers = roundedUp(tiered(terms, value), PPM);
  const byLeverage = roundedUp(value, BigInt(allowed(stake, leverage)));
  return byLeverage + positive(byTiers - byLeverage);
}

/** In millionths of a unit. A tier's rate holds only for what is beyond its bound. */
function tiered({ tiers }: Terms, value: bigint): bigint {
  let [total, before] = [0n, 0];
  for (const { from_units, initial_ppm } of tiers) {
    if (value <= BigInt(from_units)) break;
    total += (value - BigInt(from_units)) * BigInt(initial_ppm - before);
    before = initial_ppm;
  }
  return total;
}

/** The worst price at which an order can trade. */
export function bandEdge(mark: number, side: Side): number {
  const width = Math.floor((mark * BAND_PERCENT) / 100);
  return side === "buy" ? mark + width : mark - width;
}
