// Which page and which market are shown. Both stand in the address, so that links and "back" work.

import type { Market } from "@outcry/protocol";
import { batch, signal } from "@preact/signals";
import { network } from "./connection.ts";
import { notify } from "./notices.ts";
import { remembered } from "./remembered.ts";
import { t } from "./texts.ts";

export const PAGES = [
  "trade",
  "proven",
  "swap",
  "liquidity",
  "funds",
  "portfolio",
  "private",
  "loans",
  "outcomes",
  "staking",
  "proposals",
  "shop",
  "explorer",
] as const;
export type Page = (typeof PAGES)[number];

/** Their addresses name no market: see place.ts. */
const PAGES_WITH_PLACES: unknown[] = ["outcomes", "proposals", "shop", "explorer"];
const SYMBOL_CHARACTERS_MAX = 40;

const lastSymbol = remembered("market", "", (found) => typeof found === "string");

export const route = signal<Page>("trade");
export const market = signal((network.market(lastSymbol.value) ?? network.markets[0]) as Market);
/** That of the proven market in the address; empty for the first one. */
export const provenSymbol = signal("");

/** The address of a page; if it is about a market, by default about the one that is shown. */
export function linkTo(page: Page, symbol = page === "proven" ? "" : market.value.symbol): string {
  const hasMarket = page === "trade" || page === "liquidity" || (page === "proven" && symbol);
  return hasMarket ? `#/${page}/${encodeURIComponent(symbol)}` : `#/${page}`;
}

/** Show a market at once. */
export function showMarket(symbol: string, page: Page = "trade"): void {
  location.hash = linkTo(page, symbol);
  follow();
}

function follow(): void {
  const [, page, part] = location.hash.replace(/^#\/network\b/, "#/explorer").split(/[/?]/);
  const symbol = PAGES_WITH_PLACES.includes(page) ? "" : part;
  const named = symbol ? network.market(symbol.toUpperCase()) : market.peek();
  const isUnknown = !named && page !== "proven"; // proven markets are not known yet
  if (isUnknown) {
    notify(t("app.noMarket", { market: symbol?.slice(0, SYMBOL_CHARACTERS_MAX) ?? "" }), "error");
  }
  batch(() => {
    route.value = PAGES.find((known) => known === page) ?? "trade";
    market.value = named ?? market.peek();
    if (page === "proven")
      provenSymbol.value = (part ?? "").slice(0, SYMBOL_CHARACTERS_MAX).toUpperCase();
    lastSymbol.value = market.peek().symbol;
  });
  if (isUnknown) history.replaceState(null, "", linkTo(route.peek()));
}

addEventListener("hashchange", follow);
follow();
