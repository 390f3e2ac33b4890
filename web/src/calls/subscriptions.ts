// The subscriptions that calls of more than two people need. Only this page enforces them.

import { encoders, isRefused, type PriceList, queries } from "@outcry/protocol";
import { trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { feeMax } from "../app/pricing.ts";
import { t } from "../app/texts.ts";
import { tokenOf } from "../app/tokens.ts";
import { payAs } from "../shop/payer.ts";
import { FREE_PEOPLE_MAX, PEOPLE_MAX } from "./roster.ts";

export const PLANS = ["premium_chat", "group_video"] as const;
const NOT_SOLD = "E341";

export type Plan = (typeof PLANS)[number];

/** Null in place of a refusal that says that there are no subscriptions. */
function unlessSold(error: unknown): null {
  if (isRefused(error, NOT_SOLD)) return null;
  throw error;
}

export function loadPrices(): Promise<PriceList | null> {
  return queries.pricing.prices(api).catch(unlessSold);
}

export function loadSubscriptions(address: string) {
  return queries.pricing.subscriptions(api, { address }).catch(unlessSold);
}

/** How many people a starter's call can have. Group video covers voice calls too. */
export async function peopleMaxOf(starter: string, isVideo: boolean): Promise<number> {
  const has = await loadSubscriptions(starter);
  const isPaid = has?.group_video_until_ms || (!isVideo && has?.premium_chat_until_ms);
  return isPaid ? PEOPLE_MAX : FREE_PEOPLE_MAX;
}

export async function buyMonth(prices: PriceList, plan: Plan): Promise<void> {
  const [payer, fee] = [trader.peek(), feeMax(prices, Number(prices.table[plan]))];
  if (!payer) throw new Error(t("orders.notConnected"));
  await payAs(payer, encoders.buySubscription(plan, 1, fee), [tokenOf(Number(prices.token)), fee]);
}
