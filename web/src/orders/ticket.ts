// From what stands in the form to the order that it means, or to what is wrong with it.

import {
  formatUnits,
  type Lifetime,
  parseUnits,
  type Reading,
  type Side,
  STEPS_MAX,
} from "@outcry/protocol";
import {
  type Costs,
  costsOf,
  type Intent,
  marketLimit,
  mostLots,
  type Setting,
  stopLimit,
  sweep,
} from "./costs.ts";
import { closable, highest } from "./margin/leverage.ts";
import { type Kind, opposite } from "./order.ts";

export interface Draft {
  side: Side;
  type: "limit" | "market";
  /** If a limit order is split, the rest of its draft is in the form of that kind. */
  split: "twap" | "scale" | null;
  price: string;
  /** False while the price is the form's suggestion. */
  isPriceChosen: boolean;
  size: string;
  /** In the quote token, the size is the most lots that are worth no more. */
  sizeIn: "base" | "quote";
  /** Whether the fields that follow are shown. They count either way. */
  hasMore: boolean;
  trigger: string;
  /** The market's price when the trigger was typed, which says in which direction it waits. */
  typedAt: number | null;
  takeProfit: string;
  stopLoss: string;
  lifetime: Exclude<Lifetime, "fok">;
  reduceOnly: boolean;
}

/** The fields that belong to one order, and must not reach the next one. */
export const UNSET = {
  size: "",
  trigger: "",
  typedAt: null,
  takeProfit: "",
  stopLoss: "",
} as const;

export const EMPTY: Draft = {
  ...{ side: "buy", type: "limit", price: "", isPriceChosen: false, hasMore: false },
  ...UNSET,
  lifetime: "gtc",
  reduceOnly: false,
  sizeIn: "base",
  split: null,
};

export interface Ticket extends Intent {
  kind: Kind;
  /** Only a TWAP order has one. */
  schedule?: { slices: number; spanMs: number };
  when: "rises" | "falls";
  /** 0 for none. */
  takeProfit: number;
  stopLoss: number;
  /** The worst price of the stop-loss; none if a band limits it. */
  stopLossLimit?: number;
  costs: Costs;
}

export type NumberName = "price" | "size" | "trigger" | "takeProfit" | "stopLoss";

/** An option that is filled in, but that the order cannot have. It is never just left out. */
export type Conflict = "isolatedTrigger" | "excludedExits";

/** What keeps an order from being sent, though its numbers can be read. */
export type Obstacle =
  | Conflict
  | "noOffers"
  | "noPrice"
  | "noPosition"
  | "wouldTrade"
  | "triggerReached"
  | "takeProfitSide"
  | "stopLossSide"
  | "stopLossReached"
  | "funds";

export type Judgement =
  | { ticket: Ticket; obstacle: Obstacle | null; unread?: undefined }
  | { ticket?: undefined; obstacle: Obstacle | null; unread?: NumberName };

/** The draft without the choices that its side and its type do not offer. */
export function inForce(draft: Draft, can: { isPerpetual: boolean }): Draft {
  const reduceOnly = draft.reduceOnly && (can.isPerpetual || draft.side === "sell");
  return { ...draft, reduceOnly, lifetime: draft.type === "market" ? "ioc" : draft.lifetime };
}

export function conflictIn(
  { trigger, takeProfit, stopLoss, reduceOnly }: Draft,
  { isIsolated }: { isIsolated: boolean },
): Conflict | null {
  if (trigger.trim() && isIsolated) return "isolatedTrigger";
  if (!takeProfit.trim() && !stopLoss.trim()) return null;
  return trigger.trim() || reduceOnly ? "excludedExits" : null;
}

export function judge(draft: Draft, setting: Setting): Judgement {
  const { numbers, unread } = read(draft, setting);
  if (unread) return { obstacle: null, unread };
  const { lifetime } = draft;
  const { reference, stake } = setting;
  const { trigger, takeProfit, stopLoss } = numbers;
  if ((trigger && !reference) || stake?.mark === 0) return { obstacle: "noPrice" };
  const intent = afforded(intentOf(draft, numbers, setting), draft, setting);
  if (!intent.price && !trigger) return { obstacle: "noOffers" };
  const plain = lifetime === "gtc" ? "limit" : lifetime === "ioc" ? "ioc" : "post-only";
  const ticket: Ticket = {
    ...intent,
    ...{ takeProfit, stopLoss, costs: costsOf(intent, setting) },
    stopLossLimit: stopLimit(stopLoss, opposite(intent.side), setting),
    kind: trigger ? "stop" : draft.type === "market" ? "market" : plain,
    when: trigger > (draft.typedAt || reference || 0) ? "rises" : "falls",
  };
  return { ticket, obstacle: obstacleTo(ticket, setting) };
}

/** The size that is a part of the most that can be afforded; null if the price is not known. */
export function partOfMost(percent: number, draft: Draft, setting: Setting): number | null {
  const { numbers } = read(draft, setting);
  const sized = (size: number) => intentOf(draft, { ...numbers, size }, setting);
  if (!sized(1).price && !(draft.type === "market" && numbers.trigger)) return null;
  const afforded = mostLots(sized, setting);
  const isAtOnce = draft.type === "market" && !numbers.trigger;
  const most = isAtOnce ? sweep(setting.offers, draft.side, afforded).lots : afforded;
  return Math.floor((most * percent) / 100);
}

/** The ticks or lots that were typed; 0 unless they are on the grid. */
export function steps(reading: Reading): number {
  return reading.kind === "exact" ? reading.value : 0;
}

/** What stands in the draft's size field for so many lots; nothing for none, or without a price. */
export function sizeFor(lots: number, draft: Draft, setting: Setting): string {
  if (draft.sizeIn === "base") return lots ? setting.grid.size(lots) : "";
  const units = worth(lots, draft, setting);
  return units ? formatUnits(units, setting.quoteDecimals) : "";
}

/** The prices that an order's own have to stay clear of, by the obstacle that they would be. */
export function boundsOf(ticket: Ticket, { offers, reference, stake }: Setting) {
  const { last } = sweep(offers, ticket.side, ticket.size, ticket.price);
  const entry = ticket.kind === "market" ? last : ticket.price;
  return {
    triggerReached: reference ?? 0,
    wouldTrade: offers[0]?.[0] ?? 0,
    takeProfitSide: entry,
    stopLossSide: entry,
    // After the entry's first trades, a stop is held against the mark, or against the last of these.
    stopLossReached: stake ? stake.mark : last,
  };
}

function read(draft: Draft, setting: Setting) {
  const numbers = { price: 0, size: 0, trigger: 0, takeProfit: 0, stopLoss: 0 };
  let unread: NumberName | undefined;
  for (const name of Object.keys(numbers) as NumberName[]) {
    if (name === "price" && draft.type === "market") continue;
    const reading = name === "size" ? lotsIn(draft, setting) : setting.grid.ticks(draft[name]);
    const isLeftOut = reading.kind === "empty" && name !== "price" && name !== "size";
    numbers[name] = steps(reading);
    if (!numbers[name] && !isLeftOut) unread ??= name;
  }
  return { numbers, unread };
}

function lotsIn(draft: Draft, setting: Setting): Reading {
  if (draft.sizeIn === "base") return setting.grid.lots(draft.size);
  const units = parseUnits(draft.size, setting.quoteDecimals);
  if (units === null || !worth(1, draft, setting)) return { kind: "invalid" };
  const value = highest(STEPS_MAX, (lots) => worth(lots, draft, setting) <= units);
  return { kind: "exact", value };
}

/** The total of so many lots: at the book's prices as far as they trade at once; 0 if unknown. */
function worth(lots: number, draft: Draft, { grid, offers }: Setting): bigint {
  const trigger = steps(grid.ticks(draft.trigger));
  const price = draft.type === "limit" ? steps(grid.ticks(draft.price)) : trigger;
  const now = sweep(trigger ? [] : offers, draft.side, lots, price);
  return now.ticks * grid.tickUnits + grid.notional(price || now.last, lots - now.lots);
}

function intentOf(draft: Draft, numbers: Record<NumberName, number>, setting: Setting): Intent {
  const { side, lifetime } = draft;
  const { size, trigger } = numbers;
  const atMarket = () =>
    trigger ? stopLimit(trigger, side, setting) : marketLimit(setting.offers, side, size);
  const price = draft.type === "market" ? atMarket() : numbers.price;
  // Fees come out of a purchase, so a stop for all of it would otherwise be refused in the end.
  const reduceOnly = draft.reduceOnly || (!setting.stake && side === "sell" && trigger > 0);
  return { side, price, size, lifetime, reduceOnly, trigger };
}

/** A purchase at the market gives up as much of its room for slippage as it cannot pay for. */
function afforded(intent: Intent, draft: Draft, { grid, offers, free, stake }: Setting): Intent {
  const isAtOnce = draft.type === "market" && !intent.trigger;
  if (stake || !free || !isAtOnce || intent.side !== "buy") return intent;
  const most = Number(free.quote / grid.notional(1, intent.size));
  const needed = sweep(offers, "buy", intent.size).last;
  return { ...intent, price: Math.min(intent.price, Math.max(needed, most)) };
}

function obstacleTo(ticket: Ticket, setting: Setting): Obstacle | null {
  const { offers, reference, stake, free } = setting;
  const { side, price, trigger, takeProfit, stopLoss, costs } = ticket;
  const now = sweep(offers, side, ticket.size, price);
  const { stopLossSide: entry, stopLossReached: after } = boundsOf(ticket, setting);
  const gain = (exit: number) => (side === "buy" ? exit - entry : entry - exit);
  if (trigger && isReached(ticket.when, trigger, reference ?? 0)) return "triggerReached";
  if (ticket.lifetime === "post_only" && !trigger && now.lots > 0) return "wouldTrade";
  if (takeProfit && gain(takeProfit) <= 0) return "takeProfitSide";
  if (stopLoss && gain(stopLoss) >= 0) return "stopLossSide";
  const losing = side === "buy" ? "falls" : "rises";
  if (stopLoss && now.lots > 0 && isReached(losing, stopLoss, after)) return "stopLossReached";
  if (!free) return null;
  if (stake && ticket.reduceOnly && !closable(stake, side)) return "noPosition";
  return costs.missing > 0n ? "funds" : null;
}

function isReached(when: Ticket["when"], trigger: number, price: number): boolean {
  return when === "rises" ? price >= trigger : price <= trigger;
}
