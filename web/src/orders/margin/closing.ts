// What closing a position would meet: the book, the index and the state of its market.

import type { BookView, PerpetualView } from "@outcry/protocol";
import { api } from "../../app/connection.ts";
import { levels, perpetual } from "../../market/quotes.ts";
import { shownMarket } from "../../market/shown.ts";
import type { PricedOrder } from "../../prices/orders.ts";
import { useLoaded } from "../../ui/loading.tsx";
import { sweep } from "../costs.ts";
import type { Position } from "../own.ts";
import { bandEdge } from "./leverage.ts";

const REFRESH_MS = 3_000;

export interface Quotes extends Pick<PricedOrder, "offers" | "index"> {
  /** Undefined until the market has been read. */
  state?: PerpetualView["state"];
}

export type QuotesOf = (position: Position) => Quotes;

/** Markets that are not shown are read regularly, so no request tells the node of a closing. */
export function useClosingQuotes(positions: readonly Position[]): QuotesOf {
  const shown = shownMarket.value.symbol;
  const others = [...new Set(positions.map(({ market }) => market))].filter((one) => one !== shown);
  const readAll = () => Promise.all(others.map(read));
  const { value } = useLoaded(readAll, [others.join()], { everyMs: REFRESH_MS });
  return ({ market, size }) => {
    if (market === shown) {
      const { index, state } = perpetual.value ?? {};
      return { offers: levels(size > 0 ? "buy" : "sell"), index, state };
    }
    const { book, index, state } = value?.find((one) => one.market === market) ?? {};
    return { offers: book?.[size > 0 ? "bids" : "asks"] ?? [], index, state };
  };
}

/**
 * The lots that a closing order is expected to trade, and the sum of their prices in ticks: at the
 * book's prices as far as the band allows, and the rest at its limit if it has one. In a halt the
 * book says nothing about the price.
 */
export function estimate(
  { size, view }: Position,
  { offers, state }: Quotes,
  lots: number,
  limit: number,
) {
  const side = size > 0 ? "sell" : "buy";
  const edge = bandEdge(view.mark, side);
  const worst = limit ? (side === "buy" ? Math.min : Math.max)(limit, edge) : edge;
  const now = sweep(state === "halted" ? [] : offers, side, lots, worst);
  return limit ? { lots, ticks: now.ticks + BigInt(limit) * BigInt(lots - now.lots) } : now;
}

async function read(market: string) {
  const [book, { index, state }] = await Promise.all([
    api.get<BookView>(`/v1/markets/${market}/book`),
    api.get<PerpetualView>(`/v1/perpetuals/${market}`),
  ]);
  return { market, book, index, state };
}
