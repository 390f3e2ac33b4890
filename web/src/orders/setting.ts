// The form's draft beside the live book, balances and margin: what would be sent now.

import type { MarginView, Market, PerpetualMarket, Side } from "@outcry/protocol";
import { computed, signal } from "@preact/signals";
import { address } from "../account/session.ts";
import { governedNetwork } from "../app/parameters.ts";
import { oneOf, remembered } from "../app/remembered.ts";
import { market } from "../app/route.ts";
import { last, levels, perpetual } from "../market/quotes.ts";
import { type Setting, STOP_ROOM_PERCENT } from "./costs.ts";
import { draft } from "./draft.ts";
import { orders, tier } from "./following.ts";
import { freeUnits, idleUnits, spendableUnits, usesWholeBalance } from "./margin/backing.ts";
import { PPM, type Stake } from "./margin/leverage.ts";
import { crossMargin, isolatedMargin } from "./margin/margins.ts";
import { opposite } from "./order.ts";
import { conflictIn, inForce, type Judgement, judge } from "./ticket.ts";

const LEVERAGE_DEFAULT = 20; // of an account that has chosen none, if the market allows it

export const MODES = ["cross", "isolated"] as const;
export const mode = remembered<(typeof MODES)[number]>("marginMode", "cross", oneOf(MODES));
/** By `leverageKey`: choices that the exchange does not have yet. */
export const chosenLeverage = signal<Readonly<Record<string, number | undefined>>>({});
/** The choice for new isolated positions is apart from that for one that is open. */
export const leverageKey = computed(() =>
  [mode.value, market.value.symbol, usedMargin.value?.isolated].join("/"),
);

export const isIsolated = computed(
  () => market.value.kind === "perpetual" && mode.value === "isolated",
);

export const isCross = computed(() => market.value.kind === "perpetual" && !isIsolated.value);

/** The margin that the order would use; none if it opens a subaccount. */
export const usedMargin = computed(() =>
  isIsolated.value ? isolatedMargin(market.value.symbol) : crossMargin.value,
);

export const form = computed(() =>
  inForce(draft.value, { isPerpetual: market.value.kind === "perpetual" }),
);

export const stake = computed(() => {
  const shown = market.value;
  return shown.kind === "perpetual" ? stakeIn(shown, usedMargin.value) : null;
});

export const setting = computed((): Setting => {
  const shown = market.value;
  const base = shown.kind === "spot" ? freeUnits(shown.base.id) : 0n;
  const quote = (isCross.value ? freeUnits : spendableUnits)(shown.quote.id);
  return {
    ...ratesIn(shown),
    grid: shown.grid,
    quoteDecimals: shown.quote.decimals,
    offers: levels(opposite(draft.value.side)),
    reference: stake.value ? stake.value.mark : last.value,
    free: address.value ? { base, quote } : null,
    backing: isCross.value && usesWholeBalance.value ? idleUnits(shown.quote.id) : 0n,
    stake: stake.value,
    needsStopLimit: !hasNarrowBand(shown),
  };
});

/** The band of a later spot market is a node's word. */
function hasNarrowBand({ kind, view, isFounding }: Market): boolean {
  if (kind !== "spot") return true;
  return isFounding && view.band_ppm > 0 && view.band_ppm <= STOP_ROOM_PERCENT * 10_000;
}

export const judgement = computed((): Judgement => {
  const can = { isIsolated: isIsolated.value };
  const obstacle = conflictIn(form.value, can);
  return obstacle ? { obstacle } : judge(form.value, setting.value);
});

export function stakeIn({ symbol, view }: PerpetualMarket, margin: MarginView | undefined): Stake {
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
    interest: perpetual.value,
    free: BigInt(margin?.free ?? 0),
    position: margin?.positions.find((held) => held.market === symbol)?.size ?? 0,
    chosen: chosenLeverage.value[leverageKey.value] ?? leverage,
  };
}

export function ratesIn({ kind, view }: Market): Pick<Setting, "makerPpm" | "takerPpm"> {
  const { tiers } = governedNetwork().genesis.exchange.fees; // a proposal can change `view`
  const discounts = kind === "spot" ? tiers[tier.value - 1] : null;
  const less = (ppm: number, discount = 0) => ppm - Math.floor((ppm * discount) / Number(PPM));
  const makerPpm = less(view.maker_ppm, discounts?.maker_discount_ppm);
  const isAuction = "auction_ms" in view && view.auction_ms > 0;
  const takerPpm = isAuction ? makerPpm : less(view.taker_ppm, discounts?.taker_discount_ppm);
  return { makerPpm, takerPpm };
}
