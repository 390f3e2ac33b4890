// Notices for what happens to the orders and positions of a trader, who may be looking elsewhere.

import type { AccountFillView, Activity, EventView, OrderView, OtherView } from "@outcry/protocol";
import { effect } from "@preact/signals";
import { announcePayment } from "../account/announcing.ts";
import { trader } from "../account/session.ts";
import { raiseAlert } from "../app/alerts.ts";
import { network } from "../app/connection.ts";
import { notify, retract } from "../app/notices.ts";
import { linkTo } from "../app/route.ts";
import { hasText, t } from "../app/texts.ts";
import { announceLiquidity } from "../liquidity/announcing.ts";
import { priceText, sizeText } from "../market/figures.ts";
import { signed } from "../ui/format.ts";
import { margins } from "./margin/margins.ts";
import { hasEnded, isLive, kindOf } from "./order.ts";
import { money, refusalText } from "./wording.ts";

const PARENTS = ["twap", "participation", "all-or-none", "at-market"];
const ENVELOPES_MAX = 64; // more: the oldest is forgotten

/**
 * A swap has one notice, and its orders have none. Either can be heard of first, so this has the
 * notices of each envelope's nameless orders, or "swap" once it is known to be one.
 */
const announced = new Map<string, string[] | "swap">();

/** The market of each warning, by its text. */
let warnings = new Map<string, string>();

// A warning about a position is given once, and taken back as soon as it is no longer true.
effect(() => {
  const before = warnings;
  warnings = new Map();
  for (const { health, positions } of trader.value ? margins.value : []) {
    if (health === "healthy") continue;
    for (const { market } of positions)
      warnings.set(t(`orders.health.${health}`, { market }), market);
  }
  for (const text of before.keys()) if (!warnings.has(text)) retract(text);
  for (const [text, market] of warnings) {
    if (before.has(text)) continue;
    notify(text, "error");
    raiseAlert({ kind: "margin", id: text, link: linkTo("trade", market), details: text });
  }
});

/** Tell what has happened between two readings, however long the connection was lost. */
export function announceChanges(before: Activity, now: Activity): void {
  if (!trader.peek()) return;
  const groups = fillsByOrder(now.fills.filter(({ height }) => height > before.height));
  const ordersIn = ({ accounts }: Activity) => accounts.flatMap(({ orders }) => orders);
  const known = new Map(ordersIn(before).map((view) => [view.order, view]));
  const nameless = ordersIn(now).filter((view) => !view.client_id && view.height > before.height);
  for (const fills of groups.filter((some) => !some.some(isForced))) {
    const envelope = nameless.find(({ order }) => order === fills[0]?.order)?.envelope ?? "";
    announceFills(fills, envelope);
  }
  const parents = ordersIn(now).filter(({ kind }) => PARENTS.includes(kind));
  const carried = new Set(parents.flatMap(({ order, placed_for }) => [order, placed_for || order]));
  for (const view of ordersIn(now).filter(hasEnded)) {
    if (view.kind === "" && carried.has(view.placed_for)) continue; // a parent has its rest
    const was = known.get(view.order);
    if (was ? isLive(was) : view.height > before.height) announceEnd(view);
  }
  // These come last, so that no other notice takes their place.
  for (const fills of groups) if (fills.some(isForced)) announceFills(fills);
}

/** Tell of money that the exchange has moved without an order or a fill. */
export function announceEvent(event: EventView): void {
  if (!trader.peek()) return;
  announceLiquidity(event);
  if (event.type === "other") announceSale(event);
  if (event.type === "other" && event.name === "converted") retractFills(event.envelope);
  if (event.type === "transferred") announcePayment(event);
  if (event.type === "loss_shared") {
    const { market, units } = event;
    const token = network.market(market)?.quote;
    if (token) notify(t("orders.news.lossShared", { sum: money(units, token), market }), "error");
  }
  if (event.type === "collateral_sold") {
    const token = network.token(event.token);
    if (token) notify(t("orders.news.collateralSold", { sum: money(event.units, token) }), "error");
  }
}

export function isForced({ cause }: AccountFillView): boolean {
  return cause !== "trade" && cause !== "private";
}

function retractFills(envelope: string): void {
  const earlier = announced.get(envelope) ?? [];
  if (earlier !== "swap") earlier.forEach(retract);
  remember(envelope, "swap");
}

function remember(envelope: string, notices: string[] | "swap"): void {
  announced.set(envelope, notices);
  const [oldest = ""] = announced.keys();
  if (announced.size > ENVELOPES_MAX) announced.delete(oldest);
}

/** The oldest first. All steps of a liquidation count as one order. */
function fillsByOrder(fills: AccountFillView[]): AccountFillView[][] {
  const groups = new Map<string, AccountFillView[]>();
  for (const fill of fills.toReversed()) {
    const key = [fill.market, fill.side, isForced(fill) ? fill.cause : fill.order].join();
    groups.set(key, [...(groups.get(key) ?? []), fill]);
  }
  return [...groups.values()];
}

function announceEnd(view: OrderView): void {
  const { market, status, code, kind } = view;
  if (code) {
    const reason = refusalText({ code, message: "", next: "" });
    notify(t("orders.news.waitingRefused", { market, reason }), "error");
    return;
  }
  // An exit is "unfilled" if its entry is, which has its own notice.
  if (kind === "exit" || kindOf(view, undefined) === "liquidation") return;
  const key = `orders.news.closed.${status}`;
  if (hasText(key)) notify(t(key, { market }), "error");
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

/** `envelope` is that of their order, if this could be part of a swap. */
function announceFills(fills: AccountFillView[], envelope = ""): void {
  const [first] = fills;
  const market = first && network.market(first.market);
  if (!first || !market) return;
  const lots = fills.reduce((sum, { size }) => sum + size, 0);
  const ticks = fills.reduce((sum, { price, size }) => sum + BigInt(price) * BigInt(size), 0n);
  const size = sizeText(market.grid, lots);
  const price = priceText(market.grid, Math.round(Number(ticks) / lots));
  const deal = t(`orders.news.${first.side}`, { size, price, market: market.symbol });
  const units = fills.reduce((sum, { realised }) => sum + BigInt(realised ?? 0), 0n);
  const realised = signed(money(units, market.quote));
  const key = `orders.news.forced.${first.cause}`;
  const link = linkTo("trade", market.symbol);
  if (hasText(key)) {
    const details = t(key, { deal, realised });
    notify(details, "error");
    raiseAlert({ kind: "margin", id: `${first.market}.${first.cause}`, link, details });
  } else {
    const earlier = announced.get(envelope) ?? [];
    if (earlier !== "swap") notify(deal);
    if (earlier !== "swap" && envelope) remember(envelope, [...earlier, deal]);
    const details = first.cause === "private" ? undefined : deal;
    raiseAlert({ kind: "fill", id: `${first.order}.${fills.at(-1)?.height}`, link, details });
  }
}
