// A node's depths, read into what quotes are computed from.

import type { Api } from "../api.ts";
import type { SpotMarket } from "../markets.ts";
import { amm } from "../views/queries.ts";
import type { CurveView, MarketDepthView } from "../views.ts";
import { rootAt } from "./arithmetic.ts";
import type { Curve } from "./curve.ts";
import type { Venue } from "./matching.ts";

const SPACINGS: Record<number, number> = { 100: 1, 500: 10, 3000: 60, 10000: 200 }; // by the fee
const DEPTH_MARKETS_MAX = 200; // in one request
const EMPTY: CurveView = {
  fee_ppm: 3_000,
  root: `${rootAt(0)}`,
  tick: 0,
  liquidity: "0",
  bounds: [],
};

/** Those of the markets in which a conversion can trade now, with the taker's full rate. */
export async function readVenues(api: Api, markets: readonly SpotMarket[]): Promise<Venue[]> {
  const venues: Venue[] = [];
  for (let first = 0; first < markets.length; first += DEPTH_MARKETS_MAX) {
    const some = markets.slice(first, first + DEPTH_MARKETS_MAX);
    const depths = await amm.depths(api, { markets: some.map(({ id }) => id).join() });
    for (const market of some) {
      const depth = depths.markets.find(({ id }) => id === market.id);
      if (depth) venues.push(venueOf(market, depth));
    }
  }
  return venues;
}

export function venueOf(market: SpotMarket, { bids, asks, band, curve }: MarketDepthView): Venue {
  const numbers = ([one, other]: readonly unknown[]) => [Number(one), Number(other)] as const;
  return {
    market,
    curve: curveOf(curve ?? EMPTY),
    bids: bids.map(numbers),
    asks: asks.map(numbers),
    band: band && numbers(band),
    takerPpm: market.view.taker_ppm,
  };
}

export function curveOf({ fee_ppm, root, tick, liquidity, bounds }: CurveView): Curve {
  const feePpm = Number(fee_ppm);
  const spacing = SPACINGS[feePpm];
  if (!spacing) throw new RangeError(`no pool has a fee of ${feePpm} millionths`);
  const point = { root: BigInt(root), tick: Number(tick), liquidity: BigInt(liquidity), steps: 0 };
  return { feePpm, spacing, point, bounds: bounds.map(([at, net]) => [Number(at), BigInt(net)]) };
}
