// The proven state as a node describes it. `signing.ts` checks what a signature depends on.

import {
  Grid,
  isRefused,
  type ProvenMarketView,
  type ProvenStateView,
  queries,
} from "@outcry/protocol";
import type { StateMarket, StateToken } from "@outcry/protocol/states";
import { api } from "../app/connection.ts";
import { tokenOf } from "../app/tokens.ts";

export const FEE_PPM_MAX = 10_000; // a higher fee is not signed
const NOT_OFFERED = "E133";

/** A withdrawal costs `fee` units. */
export type ProvenToken = StateToken & { fee: bigint };

export interface ProvenMarket extends StateMarket {
  kind: "proven";
  symbol: string;
  view: ProvenMarketView;
  base: ProvenToken;
  quote: ProvenToken;
}

export interface Terms {
  view: ProvenStateView;
  tokens: ProvenToken[];
  markets: ProvenMarket[];
}

/** For `useLoaded`: how all lists of the area are kept current. */
export const REFRESH = { everyMs: 2_000, refreshers: new Set<() => Promise<void>>() };

export function refreshAll(): void {
  for (const refresh of REFRESH.refreshers) void refresh();
}

/** Null if the validators operate no proven state. */
export async function readTerms(): Promise<Terms | null> {
  const status = await queries.proven.status(api).catch((error) => {
    if (!isRefused(error, NOT_OFFERED)) throw error;
  });
  const view = status?.operated;
  if (!view) return null;
  const tokens = view.tokens.map(({ token, fee_units }, number) => ({
    ...tokenOf(Number(token)),
    number,
    fee: BigInt(fee_units),
  }));
  const markets = view.markets.flatMap((market): ProvenMarket[] => {
    const [base, quote] = [tokens[Number(market.base)], tokens[Number(market.quote)]];
    if (!base || !quote) return [];
    const steps = { lotUnits: Number(market.lot_units), tickUnits: Number(market.tick_units) };
    const grid = new Grid({ ...steps, baseDecimals: base.decimals, quoteDecimals: quote.decimals });
    const feePpm = Math.max(Number(market.maker_ppm), Number(market.taker_ppm));
    return [{ kind: "proven", symbol: market.symbol, view: market, base, quote, grid, feePpm }];
  });
  return { view, tokens, markets };
}
