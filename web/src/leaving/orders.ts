// The steps that cancel an account's orders. The exits of a position stay, and end with it.

import {
  type AccountView,
  type Action,
  encoders,
  type MarginView,
  type OfferList,
  type ParentOrders,
  queries,
  type WaitingOrders,
} from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import type { Draft } from "./draft.ts";
import { marginOf, openOrdersOf } from "./positions.ts";
import { t } from "./texts.ts";

export async function orders(draft: Draft, account: AccountView): Promise<void> {
  const margin = draft.has(account, "margin") ? await marginOf(account) : undefined;
  const actions = await cancellations(account, margin);
  if (actions.length === 0) return;
  const amounts = network.markets.flatMap(({ symbol }) => draft.take(account, "orders", symbol));
  draft.release(account, t("leaving.orders"), amounts, actions);
}

export async function outcomeOrders(draft: Draft, account: AccountView): Promise<void> {
  if (!draft.rows.some(({ item }) => item.startsWith("outcome "))) return;
  const own = await queries.outcomes.account(api, { address: account.address });
  const markets = [...new Set(own.orders.map(({ outcome }) => BigInt(outcome)))];
  const amounts = markets.flatMap((outcome) => draft.take(account, "orders", `outcome ${outcome}`));
  const actions = markets.map((outcome) => encoders.cancelOutcome(outcome, null));
  draft.release(account, t("leaving.outcomes"), amounts, actions);
}

async function cancellations({ address }: AccountView, margin?: MarginView): Promise<Action[]> {
  const path = `/v1/accounts/${address}`;
  const [open, waiting, parents, offered] = await Promise.all([
    openOrdersOf(address),
    api.get<WaitingOrders>(`${path}/waiting-orders`),
    api.get<ParentOrders>(`${path}/parent-orders`),
    api.get<OfferList>(`${path}/offers`),
  ]);
  const held = new Set(margin?.positions.map(({ market }) => market));
  const exits = waiting.orders.filter((one) => one.reduce_only && held.has(one.market));
  const others = [
    ...waiting.orders.filter((one) => !exits.includes(one)).reverse(),
    ...open,
    ...parents.orders,
    ...(margin?.backstops ?? []),
    ...[...offered.offers, ...(offered.later_offers ?? [])]
      .filter(({ owner }) => owner === address)
      .map(({ offer, market }) => ({ order: offer, market })),
  ];
  if (others.length > 0 && exits.length === 0) return [encoders.cancelAll(null)];
  return network.markets.flatMap(({ id, symbol }) => {
    const here = others.filter(({ market }) => market === symbol);
    if (here.length > 0 && !held.has(symbol)) return [encoders.cancelAll(id)];
    return here.map(({ order }) => encoders.cancel(id, BigInt(order)));
  });
}
