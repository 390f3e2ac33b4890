// The prices, sums and states of outcome markets as people read them.

import type { OutcomeView, Token, Units } from "@outcry/protocol";
import { linkTo } from "../app/route.ts";
import { NOTHING } from "../market/figures.ts";
import { amount } from "../ui/format.ts";
import { PRICE_PLACES } from "./contracts.ts";
import { t } from "./texts.ts";

export function priceText(ticks: Units | null): string {
  return ticks ? amount(ticks, PRICE_PLACES, PRICE_PLACES) : NOTHING;
}

export function countText(contracts: Units): string {
  return amount(contracts, 0);
}

/** Exact, and with at least the places of a price. */
export function sumText(units: Units | bigint, { decimals, symbol }: Token): string {
  const [whole, part = ""] = amount(units, decimals).split(".");
  return `${whole}.${part.padEnd(PRICE_PLACES, "0")} ${symbol}`;
}

export function stateText({ state, result, halt }: OutcomeView): string {
  const text = t(`outcomes.state.${halt ? "halted" : state}`);
  return result ? `${text}: ${t(`outcomes.${result}`)}` : text;
}

export function linkToMarket(outcome: Units): string {
  return `${linkTo("outcomes")}/${outcome}`;
}
