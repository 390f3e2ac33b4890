// The form's draft beside the live book, balances and margin: what would be sent now.

import type { MarginView, Market, PerpetualMarket, Side } from "@outcry/protocol";
import { computed, signal } from "@preact/signals";
import { address, balances } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { oneOf, remembered } from "../app/remembered.ts";
import { market } from "../app/route.ts";
import { t } from "../app/texts.ts";
import { last, levels, perpetual } from "../market/quotes.ts";
import { opening } from "./composing.ts";
import type { Setting } from "./costs.ts";
import { draft } from "./draft.ts";
import { orders, tier } from "./following.ts";
import { PPM, type Stake } from "./margin/leverage.ts";
import { crossMargin, isolatedMargin } from "./margin/margins.ts";
import { newClientId, opposite } from "./order.ts";
import { sendOrder } from "./sending.ts";
import { inForce, judge, type Ticket } from "./ticket.ts";

const LEVERAGE_DEFAULT = 20; // of an account that has chosen none, if the market allows it

export const MODES = ["cross", "isolated"] as const;
export const mode = remembered<(typeof MODES)[number]>("marginMode", "cross", oneOf(MODES));
/** By market. It goes to the exchange with the next order. */
export const chosenLeverage = signal<Readonly<Record<string, number>>>({});

export const isIsolated = computed(
  () => market.value.kind === "perpetual" && mode.value === "isolated",
);

/** The margin that the order would use; none if it opens a subaccount. */
export const usedMargin = computed(() =>
  isIsolated.value ? isolatedMargin(market.value.symbol) : crossMargin.value,
);

export const form = computed(() => {
  const isPerpetual = market.value.kind === "perpetual";
  return inForce(draft.value, { isPerpetual, isIsolated: isIsolated.value });
});

export const stake = computed(() => {
  const shown = market.value;
  return shown.kind === "perpetual" ? stakeIn(shown, usedMargin.value) : null;
});

export const setting = computed((): Setting => {
  const shown = market.value;
  const base = shown.kind === "spot" ? freeUnits(shown.base.id) : 0n;
  return {
    ...ratesIn(shown),
    grid: shown.grid,
    offers: levels(opposite(draft.value.side)),
    reference: stake.value ? stake.value.mark : last.value,
    free: address.value ? { base, quote: freeUnits(shown.quote.id) } : null,
    stake: stake.value,
  };
});

export const judgement = computed(() => judge(form.value, setting.value));

export function freeUnits(token: number): bigint {
  return BigInt(balances.value.find((balance) => balance.token === token)?.free ?? 0);
}

/** Whose order it is. One that brings money along for a subaccount is sent by the main account. */
function routeOf({ costs }: Ticket): { account: string; isolates: boolean } {
  const isolates = isIsolated.value && costs.topUp > 0n;
  const subaccount = isIsolated.value && !isolates ? usedMargin.value?.address : undefined;
  return { account: subaccount ?? address.value ?? "", isolates };
}

export function sendTicket(ticket: Ticket): void {
  const { kind, side, price, size, trigger } = ticket;
  const { account, isolates } = routeOf(ticket);
  const clientId = newClientId(kind);
  const margin = stake.value && { stake: stake.value, isolates };
  const request = {
    account,
    market: market.value.symbol,
    kind,
    side,
    price,
    size,
    trigger,
    clientId,
  };
  void sendOrder(request, opening(market.value, ticket, clientId, margin));
  const mayRest = ticket.lifetime !== "ioc" && ticket.costs.taken < size;
  if (ticket.stopLoss && mayRest) notify(t("orders.news.exitsWait"));
}

function stakeIn({ symbol, view }: PerpetualMarket, margin: MarginView | undefined): Stake {
  const unchosen = Math.min(LEVERAGE_DEFAULT, view.leverage_max);
  const leverage = (margin ?? crossMargin.value)?.leverage[symbol] ?? unchosen;
  const open: Record<Side, number> = { buy: 0, sell: 0 };
  for (const order of orders.value) {
    const counts = order.account === margin?.address && order.market === symbol;
    if (counts && order.status === "open") open[order.side] += order.size - order.filled;
  }
  return {
    ...{ terms: view, open, leverage },
    mark: perpetual.value?.mark ?? 0,
    free: BigInt(margin?.free ?? 0),
    position: margin?.positions.find((held) => held.market === symbol)?.size ?? 0,
    chosen: chosenLeverage.value[symbol] ?? leverage,
  };
}

function ratesIn({ kind, view }: Market): Pick<Setting, "makerPpm" | "takerPpm"> {
  const discounts = kind === "spot" ? network.genesis.exchange.fees.tiers[tier.value - 1] : null;
  const less = (ppm: number, discount = 0) => ppm - Math.floor((ppm * discount) / Number(PPM));
  const makerPpm = less(view.maker_ppm, discounts?.maker_discount_ppm);
  const isAuction = "auction_ms" in view && view.auction_ms > 0;
  const takerPpm = isAuction ? makerPpm : less(view.taker_ppm, discounts?.taker_discount_ppm);
  return { makerPpm, takerPpm };
}
