// What shares of a fund cost, as in `features.funds.types.assets`.

import { ceilDiv, costOf, FINE, type Pair, squareRoot } from "../liquidity/arithmetic.ts";
import type { FundView } from "../views.ts";

const SLIPPAGE_PERCENT = 1n; // by which the price may move until the purchase
const OFFER_DIGITS = 4; // an offer is public, and a node could mark it by its low digits

/** The units that new shares cost now. A redemption brings the same, but for rounding. */
export function sharesCost(view: FundView, shares: bigint, root = BigInt(view.root)): Pair {
  const [all, range] = [
    BigInt(view.shares),
    { lower: Number(view.lower), upper: Number(view.upper) },
  ];
  const part = (whole: number | string) =>
    all ? ceilDiv(BigInt(whole) * shares, all) : BigInt(whole);
  const { base, quote } = costOf(root, range, all ? part(view.liquidity) : shares * FINE);
  return {
    base: base + ceilDiv(part(view.idle[0]), FINE),
    quote: quote + ceilDiv(part(view.idle[1]), FINE),
  };
}

/** The most that a buyer offers for shares: at least a unit of each token. */
export function offerFor(view: FundView, shares: bigint): Pair {
  const costAfter = (move: bigint) =>
    sharesCost(view, shares, squareRoot((BigInt(view.root) ** 2n * (100n + move)) / 100n));
  return {
    base: roundedUp(costAfter(-SLIPPAGE_PERCENT).base),
    quote: roundedUp(costAfter(SLIPPAGE_PERCENT).quote),
  };
}

function roundedUp(units: bigint): bigint {
  const step = 10n ** BigInt(Math.max(0, String(units).length - OFFER_DIGITS));
  return ceilDiv(units, step) * step || 1n;
}
