// Reading pools and positions. No request depends on what is typed into a form.

import { type LiquidityPoolDetail, queries, type SpotMarket } from "@outcry/protocol";
import { curveOf, readVenues, type Venue } from "@outcry/protocol/liquidity";
import { api, network } from "../app/connection.ts";
import { ratesIn } from "../orders/setting.ts";
import { type Position, positionOf } from "./position.ts";

export interface Pool {
  view: LiquidityPoolDetail;
  venue: Venue;
}

export const REFRESH = { everyMs: 2_000, refreshers: new Set<() => Promise<void>>() };

export const poolMarkets = network.markets.filter(
  (market): market is SpotMarket =>
    market.kind === "spot" && !market.view.auction_ms && !market.view.closed,
);

/** Read all that is shown anew, so that no quote is from before the account's own trade. */
export function refreshAll(): Promise<unknown> {
  return Promise.all([...REFRESH.refreshers].map((refresh) => refresh()));
}

/** With the rates of the account's tier. */
export async function readOwnVenues(markets = poolMarkets): Promise<Venue[]> {
  const venues = await readVenues(api, markets);
  return venues.map((venue) => ({ ...venue, takerPpm: ratesIn(venue.market).takerPpm }));
}

export async function readPool(market: SpotMarket): Promise<Pool> {
  const [view, [open]] = await Promise.all([
    queries.amm.pool(api, { symbol: market.symbol }),
    readOwnVenues([market]),
  ]);
  const book = open ?? { market, bids: [], asks: [], band: null, takerPpm: 0 }; // during a halt
  return { view, venue: { ...book, curve: curveOf(view) } };
}

export async function readPositions(address: string | null): Promise<Position[]> {
  if (!address) return [];
  const { positions, time_ms } = await queries.amm.positions(api, { address });
  return positions.flatMap((view) => {
    const market = poolMarkets.find(({ symbol }) => symbol === view.market);
    return market ? [positionOf(market, view, Number(time_ms))] : [];
  });
}
