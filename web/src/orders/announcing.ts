// Notices for what happens to the orders and positions of a trader, who may be looking elsewhere.

import type { EventView, FilledView, MarginView, OtherView } from "@outcry/protocol";
import { trader } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { hasText, t } from "../app/texts.ts";
import { priceText, sizeText } from "../market/figures.ts";
import { money, refusalText } from "./wording.ts";

export function announce(events: readonly EventView[]): void {
  if (!trader.peek()) return;
  const fills = new Map<number, FilledView[]>();
  for (const [at, event] of events.entries()) {
    if (event.type === "filled") fills.set(event.order, [...(fills.get(event.order) ?? []), event]);
    if (event.type === "liquidating") {
      notify(t("orders.health.liquidating", { market: event.market }), "error");
    }
    if (event.type === "rejected" && events[at - 1]?.type === "triggered") {
      notify(t("orders.news.stopRefused", { reason: refusalText(event) }), "error");
    }
    if (event.type === "other") announceSale(event);
    if (event.type === "closed") {
      const key = `orders.news.closed.${event.reason}`;
      if (hasText(key)) notify(t(key, { market: event.market }), "error");
    }
  }
  for (const some of fills.values()) announceFills(some);
}

/** Warn of each margin whose health has become another, and not a good one. */
export function announceHealth(before: readonly MarginView[], now: readonly MarginView[]): void {
  if (!trader.peek()) return;
  for (const { address, health, positions } of now) {
    const was = before.find((margin) => margin.address === address)?.health;
    if (health === "healthy" || health === was) continue;
    for (const { market } of positions) notify(t(`orders.health.${health}`, { market }), "error");
  }
}

/** What the sale of seized pledges has brought. A bid may have been set long ago. */
function announceSale({ name, fields }: OtherView): void {
  const sum = (token: string, units: string) => {
    const known = network.token(Number(fields[token]));
    return known ? money(String(fields[units]), known) : "";
  };
  if (name === "pledges_bought") {
    notify(t("loans.news.bought", { got: sum("token", "units"), paid: sum("paid_in", "paid") }));
  }
  if (name === "finder_rewarded") notify(t("loans.news.rewarded", { got: sum("token", "units") }));
}

function announceFills(fills: FilledView[]): void {
  const [first] = fills;
  const market = first && network.market(first.market);
  if (!first || !market) return;
  const lots = fills.reduce((sum, { size }) => sum + size, 0);
  const ticks = fills.reduce((sum, { price, size }) => sum + BigInt(price) * BigInt(size), 0n);
  const size = sizeText(market.grid, lots);
  const price = priceText(market.grid, Math.round(Number(ticks) / lots));
  notify(t(`orders.news.${first.side}`, { size, price, market: market.symbol }));
}
