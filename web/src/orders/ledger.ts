// The orders of an account, put together from three sources that overtake each other:
//
//   the page     what it has sent, until the exchange tells of an order with that client id
//   the stream   which orders are open or wait; it alone decides that
//   the history  envelopes, heights and times, and how orders ended while nobody listened

import type {
  AccountSnapshot,
  EventView,
  OrderView,
  ParentOrderView,
  RejectedView,
  WaitingOrderView,
} from "@outcry/protocol";
import {
  hasEnded,
  isLive,
  isUnderWay,
  type Kind,
  kindByName,
  kindByTerms,
  type Order,
} from "./order.ts";

export const ENDED_MAX = 50; // more: the oldest are forgotten

type OrderFields = Pick<OrderView, "order" | "market" | "side" | "price" | "size" | "client_id">;

export class Ledger {
  /** By key; in `#keys` are those of the orders that have a number. */
  readonly #orders = new Map<string, Order>();
  readonly #keys = new Map<number, string>();
  readonly #now: () => number;
  #liquidation = 0;
  #triggered = 0;

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  /** Those that go on, then those that have ended; in both groups the newest first. */
  rows(): Order[] {
    const all = [...this.#orders.values()].sort(
      (one, other) => other.timeMs - one.timeMs || other.number - one.number,
    );
    const ended = all.filter(hasEnded);
    for (const { key, number } of ended.splice(ENDED_MAX)) {
      this.#orders.delete(key);
      this.#keys.delete(number);
    }
    return [...all.filter((order) => !hasEnded(order)), ...ended];
  }

  get(key: string): Order | undefined {
    return this.#orders.get(key);
  }

  clear(): void {
    this.#orders.clear();
    this.#keys.clear();
  }

  /** An order that the page is about to send. Its key is its client id, and stays so. */
  begin(request: Pick<Order, "account" | "kind" | "trigger" | "clientId"> & Basics): void {
    const unknown = { number: 0, filled: 0, envelope: "", height: 0, timeMs: this.#now() };
    const key = request.clientId;
    this.#orders.set(key, { ...request, ...unknown, key, status: "sending" });
  }

  amend(key: string, facts: Partial<Order>): void {
    const order = this.#orders.get(key);
    if (order) this.#orders.set(key, { ...order, ...facts });
  }

  /** News of an order on its way; nothing if the exchange has told of the order meanwhile. */
  advance(key: string, facts: Partial<Order>): void {
    const order = this.#orders.get(key);
    if (order && isUnderWay(order)) this.amend(key, facts);
  }

  snapshot(account: string, { orders, waiting_orders, parent_orders }: AccountSnapshot): void {
    for (const order of this.#orders.values()) {
      if (order.account === account && isLive(order)) this.amend(order.key, { status: "ended" });
    }
    for (const open of orders) {
      this.#put(account, open, { status: "open", filled: open.size - open.remaining });
    }
    for (const waiting of waiting_orders) this.#arm(account, waiting);
    for (const parent of parent_orders) this.#start(account, parent);
  }

  hear(account: string, event: EventView): void {
    switch (event.type) {
      case "placed": {
        const { envelope, order } = event;
        const kind = order === this.#liquidation ? { kind: "liquidation" as const } : {};
        this.#put(account, event, { status: "open", filled: 0, envelope, ...kind });
        break;
      }
      case "filled":
        this.#change(event.order, ({ filled }) => ({ filled: filled + event.size }));
        break;
      case "resized":
        this.#change(event.order, () => ({ size: event.size }));
        break;
      case "replaced":
        this.#change(event.by, ({ size, filled }) => ({
          size: size + event.filled,
          filled: filled + event.filled,
        }));
        break;
      case "closed":
      case "disarmed":
      case "parent_ended":
        this.#change(event.order, () => ({ status: event.reason, change: undefined }));
        break;
      case "armed":
        this.#arm(account, event.waiting);
        break;
      case "triggered":
        this.#triggered = event.order;
        this.#change(event.order, () => ({ status: "triggered" }));
        break;
      case "parent_started":
        this.#start(account, event.parent);
        break;
      case "child_placed": {
        const lots = this.#numbered(event.child)?.filled ?? 0;
        this.#change(event.order, ({ filled }) => ({ filled: filled + lots }));
        break;
      }
      case "liquidating":
        this.#liquidation = event.order;
        break;
      case "rejected":
        this.#refuse(event);
    }
  }

  /** Take in what a node's history says. */
  recall(account: string, views: readonly OrderView[]): void {
    for (const view of views) {
      const known = this.#numbered(view.order);
      const { envelope, height, status, size, filled, trigger, code } = view;
      const traded = { lots: view.traded, units: BigInt(view.quote_volume) };
      const facts = { envelope, height, traded, timeMs: view.time_ms };
      if (isLive(view) || (known && isLive(known))) {
        if (known) this.amend(known.key, facts);
        continue;
      }
      const refusal = known?.refusal ?? (code ? { code, message: "", next: "" } : undefined);
      const kind = known?.kind ?? kindInHistory(view);
      this.#put(account, view, { ...facts, status, size, filled, trigger, refusal, kind });
    }
  }

  #put(
    account: string,
    fields: OrderFields,
    facts: Partial<Order> & Pick<Order, "status" | "filled">,
  ) {
    const { order: number, market, side, price, size, client_id: clientId } = fields;
    const sent = this.#orders.get(clientId);
    const before = this.#numbered(number) ?? (sent?.number === 0 ? sent : undefined);
    const kind = kindByName(clientId, price);
    const first = { key: `#${number}`, kind, trigger: 0, envelope: "", height: 0 };
    const order = {
      ...(before ?? { ...first, timeMs: this.#now() }),
      ...{ number, account, market, side, price, size, clientId, refusal: undefined },
      ...facts,
    };
    this.#orders.set(order.key, order);
    this.#keys.set(number, order.key);
  }

  #arm(account: string, terms: WaitingOrderView): void {
    const { envelope, trigger } = terms;
    const kind = kindByTerms(terms);
    this.#put(account, terms, { status: "waiting", filled: 0, envelope, trigger, kind, terms });
  }

  #start(account: string, parent: ParentOrderView): void {
    const { envelope, filled } = parent;
    const kind = parent.kind === "at-market" ? "stop" : parent.kind;
    this.#put(account, parent, { status: "waiting", filled, envelope, kind });
  }

  /** It is about an order that the page has sent, or about the one that was just triggered. */
  #refuse({ envelope, client_id, whole, code, message, next }: RejectedView): void {
    for (const order of this.#orders.values()) {
      const isMeant = order.envelope === envelope && (whole || order.clientId === client_id);
      if (isMeant && (order.number === 0 || order.number === this.#triggered)) {
        this.amend(order.key, { status: "refused", refusal: { code, message, next } });
      }
    }
  }

  #numbered(number: number): Order | undefined {
    return this.#orders.get(this.#keys.get(number) ?? "");
  }

  #change(number: number, factsOf: (order: Order) => Partial<Order>): void {
    const order = this.#numbered(number);
    if (order) this.amend(order.key, factsOf(order));
  }
}

type Basics = Pick<Order, "market" | "side" | "price" | "size">;

function kindInHistory({ kind, client_id, price }: OrderView): Kind {
  if (kind === "") return kindByName(client_id, price);
  if (kind !== "conditional" && kind !== "exit" && kind !== "at-market") return kind;
  const named = kindByName(client_id, price);
  return named === "take-profit" || named === "stop-loss" ? named : "stop";
}
