// The actions for what a trader has asked for. They are those of the SDK and the command line.

import {
  type Action,
  bracket,
  conditional,
  isolate,
  type Lifetime,
  leveraged,
  type Market,
  place,
  replace,
  stop,
  takeProfit,
  twap,
} from "@outcry/protocol";
import type { Operation } from "./atomic.ts";
import type { Stake } from "./margin/leverage.ts";
import { type Order, opposite } from "./order.ts";
import type { Ticket } from "./ticket.ts";

/** The order, with the margin and leverage that it needs. */
export function opening(
  market: Market,
  ticket: Ticket,
  { account, clientId }: Pick<Order, "account" | "clientId">,
  margin: { stake: Stake; isolates: boolean } | null,
): Operation[] {
  const { side, price, size, lifetime, reduceOnly, when, trigger, costs, schedule } = ticket;
  const request = { market: market.id, side, price, size, lifetime, reduceOnly, clientId };
  const exits = exitsOf(market, ticket, clientId);
  const plain = schedule ? twap(request, schedule.slices, schedule.spanMs) : place(request);
  const entry = exits.length > 0 ? bracket(plain, exits) : plain;
  const action = trigger ? conditional(request, { when, trigger }) : entry;
  if (!margin || reduceOnly) return [{ account, action }];
  const { stake, isolates } = margin;
  if (isolates) return [{ account, action: isolate(request, costs.topUp, stake.chosen, exits) }];
  if (costs.topUp <= 0n && stake.chosen === stake.leverage) return [{ account, action }];
  return [{ account, action: leveraged(action, costs.topUp, stake.chosen) }];
}

/** Give an order another size, and another price or trigger; a stop's limit moves along. */
export function changing(market: Market, order: Order, level: number, size: number): Action {
  const { number, terms, side, clientId } = order;
  if (!terms || terms.when === "filled" || order.status === "open") {
    const postOnly = order.kind === "post-only";
    return replace({ market: market.id, order: number, price: level, size, postOnly });
  }
  const price = terms.price && Math.max(1, terms.price + level - terms.trigger);
  const lifetime = terms.lifetime as Lifetime;
  return conditional(
    { market: market.id, side, price, size, lifetime, reduceOnly: terms.reduce_only, clientId },
    { when: terms.when, trigger: level, trail: terms.trail, instead: number },
  );
}

/** In a spot market the profit is taken by a limit order; in a perpetual one both wait. */
function exitsOf(market: Market, ticket: Ticket, name: string): Action[] {
  const reduceOnly = market.kind === "perpetual";
  const side = opposite(ticket.side);
  const back = { market: market.id, side, price: 0, size: ticket.size, reduceOnly };
  const profit = { ...back, clientId: `${name}-profit` };
  const exits: Action[] = [];
  if (ticket.takeProfit) {
    const level = ticket.takeProfit;
    exits.push(
      reduceOnly ? takeProfit(profit, { trigger: level }) : place({ ...profit, price: level }),
    );
  }
  if (ticket.stopLoss) {
    const other = ticket.takeProfit ? profit.clientId : "";
    const limit = { price: ticket.stopLossLimit ?? 0, lifetime: "ioc" } as const;
    exits.push(
      stop({ ...back, ...limit, clientId: `${name}-stop` }, { trigger: ticket.stopLoss, other }),
    );
  }
  return exits;
}
