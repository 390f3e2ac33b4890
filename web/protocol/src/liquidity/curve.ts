// A pool's liquidity over all prices, and swaps along it, as in `primitives.liquidity.curve`.

import { POOL_TICKS_MAX } from "../checks.ts";
import { max, min, type Pair, type Range, rootAt, step, tickAt } from "./arithmetic.ts";

/** A price, the liquidity in range there, and the steps taken to get there. */
export interface Point {
  root: bigint;
  tick: number;
  liquidity: bigint;
  steps: number;
}

export interface Curve {
  feePpm: number;
  /** The pool ticks between two possible bounds. */
  spacing: number;
  point: Point;
  /** Ascending pool ticks, with the liquidity that comes into range if the price rises past. */
  bounds: readonly (readonly [tick: number, net: bigint])[];
}

/** A planned swap in 2^-32 units, the fee included. */
export interface Walk extends Pair {
  end: Point;
}

const ORDER_STEPS_MAX = 128; // then the rest of an order is cancelled
const SPACINGS_PER_STEP = 256;

/** Plan a swap up to the root `limit`, of at most `amount` as input or below 0 as output. */
export function walk(
  curve: Curve,
  start: Point,
  isRising: boolean,
  amount: bigint,
  limit: bigint,
): Walk {
  let { root, tick, liquidity, steps } = start;
  let [base, quote, left] = [0n, 0n, amount];
  while (left && (isRising ? root < limit : root > limit) && steps < ORDER_STEPS_MAX) {
    const [stop, net] = nextStop(curve, tick, isRising, liquidity);
    const stopRoot = rootAt(stop);
    const target = (isRising ? min : max)(stopRoot, limit);
    const { after, paid, got } = step(root, target, liquidity, left, BigInt(curve.feePpm));
    left += left < 0n ? got : -paid;
    base += isRising ? got : paid;
    quote += isRising ? paid : got;
    if (after === stopRoot) {
      liquidity += isRising ? net : -net;
      tick = isRising ? stop : stop - 1;
      steps++;
    } else if (after !== root) tick = tickAt(after);
    root = after;
  }
  return { base, quote, end: { root, tick, liquidity, steps } };
}

/** The curve after a position has ended. */
export function without(curve: Curve, { lower, upper }: Range, liquidity: bigint): Curve {
  const change = { [lower]: -liquidity, [upper]: liquidity };
  const bounds = curve.bounds.map(([tick, net]) => [tick, net + (change[tick] ?? 0n)] as const);
  const point = { ...curve.point };
  if (lower <= point.tick && point.tick < upper) point.liquidity -= liquidity;
  return { ...curve, point, bounds: bounds.filter(([, net]) => net) };
}

/** The liquidity from each bound to the next. */
export function stretchesOf({ bounds, point }: Curve): (Range & { liquidity: bigint })[] {
  let { liquidity } = point;
  for (const [tick, net] of bounds) if (tick <= point.tick) liquidity -= net;
  return [[-POOL_TICKS_MAX, 0n] as const, ...bounds].map(([lower, net], place) => {
    liquidity += net;
    return { lower, upper: bounds[place]?.[0] ?? POOL_TICKS_MAX, liquidity };
  });
}

/** Where a step ends; without liquidity it goes right to the next bound. */
function nextStop(
  { bounds, spacing }: Curve,
  tick: number,
  isRising: boolean,
  liquidity: bigint,
): Curve["bounds"][number] {
  const span = SPACINGS_PER_STEP * spacing;
  if (isRising) {
    const bound = bounds.find(([at]) => at > tick) ?? [POOL_TICKS_MAX, 0n];
    const edge = (Math.floor((tick + spacing) / span) + 1) * span - spacing;
    return liquidity && edge < bound[0] ? [edge, 0n] : bound;
  }
  const bound = bounds.findLast(([at]) => at <= tick) ?? [-POOL_TICKS_MAX, 0n];
  const edge = Math.floor(tick / span) * span;
  return liquidity && edge > bound[0] ? [edge, 0n] : bound;
}
