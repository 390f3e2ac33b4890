// What shares of a fund cost, as in `features.funds.types.assets`.

import { ceilDiv, costOf, FINE, type Pair } from "../liquidity/arithmetic.ts";
import type { FundView } from "../views.ts";

const MARGIN_PERCENT = 1n; // by which each token's cost may rise until the purchase
const OFFER_DIGITS = 3; // an offer is public, and a node could mark it by its low digits

/** The units that new shares cost now. A redemption brings the same, but for rounding. */
export function sharesCost(view: FundView, shares: bigint): Pair {
  const all = BigInt(view.shares);
  const part = (whole: number | string) => (all ? ceilDiv(BigInt(whole) * shares, all) : BigInt(whole));
  const { base, quote } = costOf(BigInt(view.root), view, all ? part(view.liquidity) : shares * FINE);
  return { base: base + ceilDiv(part(view.idle[0]), FINE), quote: quote + ceilDiv(part(view.idle[1]), FINE) };
}

/** The most that a buyer offers for shares: at least a unit of each token. */
export function offerFor(view: FundView, shares: bigint): Pair {
  const { base, quote } = sharesCost(view, shares);
  return { base: withMargin(base), quote: withMargin(quote) };
}

function withMargin(cost: bigint): bigint {
  const units = ceilDiv(cost * (100n + MARGIN_PERCENT), 100n) || 1n;
  const step = 10n ** BigInt(Math.max(0, String(units).length - OFFER_DIGITS));
  return ceilDiv(units, step) * step;
}
