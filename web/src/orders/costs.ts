// What an order would cost as the book stands, and the largest that an account can afford.

import { type Grid, type Lifetime, type Side, STEPS_MAX } from "@outcry/protocol";
import type { Level } from "../market/book.ts";
import {
  addedMargin,
  closable,
  highest,
  initial,
  PPM,
  positive,
  roundedUp,
  type Stake,
  smaller,
} from "./margin/leverage.ts";

/** An order at the market trades at most so far beyond the last offer that it needs now. */
const SLIPPAGE_PERCENT = 1;
/** From a stop's trigger to its limit; a wider gap leaves it unfilled. */
export const STOP_ROOM_PERCENT = 10;
// The mark moves until an order has its turn, and while it rests. So the margin gets more than the
// order needs now: these parts of that need, and of the order's value.
const SPARE_PARTS = { margin: 20n, value: 1_000n };

/** All that an order of one side meets. */
export interface Setting {
  grid: Grid;
  quoteDecimals: number;
  /** The other side of the book, the best first. */
  offers: readonly Level[];
  /** The mark or the last trade's price, for which stops wait. */
  reference: number | null;
  makerPpm: number;
  takerPpm: number;
  /** The units of the two tokens that it can use; null if no account is shown. */
  free: { base: bigint; quote: bigint } | null;
  /** The free units that an opening order moves into the margin even if it needs fewer. */
  backing: bigint;
  /** Null in a spot market. */
  stake: Stake | null;
  /** Whether no band of the exchange keeps a stop at the market near its trigger. */
  needsStopLimit?: boolean;
}

export interface Intent {
  side: Side;
  /** 0 only if it has a trigger, and then trades within the exchange's band. */
  price: number;
  size: number;
  lifetime: Lifetime;
  reduceOnly: boolean;
  trigger: number;
}

export interface Costs {
  /** Of the quote token. */
  total: bigint;
  /** Of the base token for a spot purchase, else of the quote token. */
  fee: bigint;
  /** The lots that would trade at once. */
  taken: number;
  /** The initial margin that it adds, and what moves there from the free balance. */
  margin: bigint;
  topUp: bigint;
  /** The units that the account lacks: of the base token for a spot sale, else of the quote. */
  missing: bigint;
  /** Whether it leaves room for prices to move. */
  hasSpare: boolean;
}

/** The lots that an order takes at once, the sum of their prices, and the last of these. */
export function sweep(offers: readonly Level[], side: Side, size: number, limit = 0) {
  let [lots, ticks, last] = [0, 0n, 0];
  for (const [price, offered] of offers) {
    if (lots === size || (limit && worseBy(side, price, limit) > 0)) break;
    const taken = Math.min(offered, size - lots);
    [lots, ticks, last] = [lots + taken, ticks + BigInt(price) * BigInt(taken), price];
  }
  return { lots, ticks, last };
}

/** The limit that an order at the market gets, so that its worst price is a promise; 0 if none. */
export function marketLimit(offers: readonly Level[], side: Side, size: number): number {
  const { last } = sweep(offers, side, size);
  const room = Math.ceil((last * SLIPPAGE_PERCENT) / 100);
  return last && (side === "buy" ? last + room : Math.max(1, last - room));
}

/** The limit of a stop at the market; 0 if a band limits it, which follows the price across a gap. */
export function stopLimit(trigger: number, side: Side, { needsStopLimit }: Setting): number {
  const room = Math.floor((trigger * STOP_ROOM_PERCENT) / 100);
  return needsStopLimit ? Math.min(STEPS_MAX, trigger + (side === "buy" ? room : -room)) : 0;
}

export function costsOf(intent: Intent, setting: Setting): Costs {
  const { side, size, trigger, lifetime } = intent;
  const { grid, stake } = setting;
  const price = intent.price || trigger;
  const now = sweep(trigger || lifetime === "post_only" ? [] : setting.offers, side, size, price);
  const [taking, rest] = [now.ticks * grid.tickUnits, grid.notional(price, size - now.lots)];
  const restPpm = trigger || lifetime === "ioc" ? setting.takerPpm : setting.makerPpm;
  const feeOf = (first: bigint, later: bigint) =>
    roundedUp(first * BigInt(setting.takerPpm) + later * BigInt(restPpm), PPM);
  const lotsOf = (lots: number) => BigInt(lots) * grid.lotUnits;
  const isFeeInBase = !stake && side === "buy";
  const fee = isFeeInBase ? feeOf(lotsOf(now.lots), lotsOf(size - now.lots)) : feeOf(taking, rest);
  const known = { total: taking + rest, fee, taken: now.lots };
  if (stake) return { ...known, ...marginCosts(intent, known.total, stake, setting) };
  const lacking =
    side === "buy"
      ? grid.notional(price, size) - (setting.free?.quote ?? 0n)
      : lotsOf(intent.reduceOnly ? 1 : size) - (setting.free?.base ?? 0n);
  return { ...known, margin: 0n, topUp: 0n, missing: positive(lacking), hasSpare: lacking <= 0n };
}

/** The most lots that the account can afford, where `intentOf` gives the order of each size. */
export function mostLots(intentOf: (size: number) => Intent, setting: Setting): number {
  const { side, reduceOnly } = intentOf(1);
  if (setting.stake && reduceOnly) return closable(setting.stake, side);
  return highest(STEPS_MAX, (size) => {
    return costsOf({ ...intentOf(size), reduceOnly: false }, setting).hasSpare;
  });
}

/** What the chosen leverage needs of `free` units, for the position and the orders that there are. */
export function leverageCosts(stake: Stake, free: bigint): Pick<Costs, "topUp" | "missing"> {
  const added =
    initial(stake, stake.open, stake.chosen) - initial(stake, stake.open, stake.leverage);
  if (added <= 0n) return { topUp: 0n, missing: 0n };
  const wanted = positive(added + added / SPARE_PARTS.margin - stake.free);
  return { topUp: smaller(wanted, free), missing: positive(added - stake.free - free) };
}

function marginCosts(intent: Intent, total: bigint, stake: Stake, setting: Setting) {
  const { side, size, trigger } = intent;
  const mark = trigger || stake.mark;
  const added = intent.reduceOnly ? null : addedMargin({ ...stake, mark }, side, size);
  if (added === null) return { margin: 0n, topUp: 0n, missing: 0n, hasSpare: true };
  // The exchange counts a taker's fee also for an order that rests, and what it would lose at once.
  const dearer = total - setting.grid.notional(mark, size);
  const loss = positive(side === "buy" ? dearer : -dearer);
  const lacking = added + roundedUp(total * BigInt(setting.takerPpm), PPM) + loss - stake.free;
  const wanted = positive(
    lacking + positive(added) / SPARE_PARTS.margin + total / SPARE_PARTS.value,
  );
  const free = setting.free?.quote ?? 0n;
  return {
    margin: positive(added),
    topUp: setting.backing + positive(smaller(wanted, free) - setting.backing),
    missing: positive(lacking - free),
    hasSpare: wanted <= free,
  };
}

function worseBy(side: Side, price: number, than: number): number {
  return side === "buy" ? price - than : than - price;
}
