// Written by scripts/views.py from answers/orders.py, which explains the fields.

import type { Units } from "../amounts.ts";
import type { Refusal } from "./node.ts";

/** An order, and what became of it. */
export interface OrderView {
  order: number;
  market: string;
  side: "buy" | "sell";
  price: number;
  size: number;
  filled: number;
  status: string;
  client_id: string;
  until_ms: number;
  visible: number;
  envelope: string;
  height: number;
  position: number;
  code: string;
  kind:
    | ""
    | "all-or-none"
    | "at-market"
    | "backstop"
    | "conditional"
    | "exit"
    | "offer"
    | "participation"
    | "twap";
  trigger: number;
  placed_for: number;
  time_ms: number;
  ended_ms: number;
  traded: number;
  quote_volume: Units;
  fee: Units;
}

/** Orders of an account, newest first. */
export interface Orders {
  orders: OrderView[];
}

/** An order in the book, of which `remaining` of `size` lots are not filled. */
export interface OpenOrderView {
  order: number;
  market: string;
  side: "buy" | "sell";
  price: number;
  size: number;
  remaining: number;
  client_id: string;
  until_ms: number;
  visible: number;
}

/**
 * An order that is placed when its market trades at `trigger` or beyond: at or above it if
 * `when` is "rises", at or below it if it is "falls".
 */
export interface WaitingOrderView {
  envelope: string;
  order: number;
  market: string;
  when: "falls" | "filled" | "rises";
  trigger: number;
  trail: number;
  side: "buy" | "sell";
  price: number;
  size: number;
  lifetime: string;
  client_id: string;
  other: string;
  reduce_only: boolean;
  entry: number;
}

/** An order that trades through orders placed for it. */
export interface ParentOrderView {
  envelope: string;
  order: number;
  market: string;
  kind: "all-or-none" | "at-market" | "participation" | "twap";
  side: "buy" | "sell";
  price: number;
  size: number;
  filled: number;
  client_id: string;
  slices: number;
  rate_ppm: number;
  until_ms: number;
}

/** Conditional orders of an account, oldest first. */
export interface WaitingOrders {
  orders: WaitingOrderView[];
}

/** Parent orders of an account, oldest first. */
export interface ParentOrders {
  orders: ParentOrderView[];
}

/** A trade of the account's `order`, with the `side`, `role` and `fee` of the account. */
export interface OwnTradeView {
  number: number;
  time_ms: number;
  height: number;
  price: number;
  size: number;
  side: "buy" | "sell";
  role: "maker" | "taker";
  order: number;
  fee: Units;
}

/** An account's trades in one market, newest first. */
export interface OwnTrades {
  market: string;
  trades: OwnTradeView[];
}

/** A private offer: account `owner` offers to trade on this `side`, with account `to` only. */
export interface OfferView {
  envelope: string;
  offer: number;
  market: string;
  owner: string;
  to: string;
  side: "buy" | "sell";
  price: number;
  size: number;
  left: number;
  client_id: string;
  until_ms: number;
}

/** Private offers: those that an account makes, then those made to it, each oldest first. */
export interface OfferList {
  offers: OfferView[];
  next: number | null;
}

/**
 * A trade outside the book, between this account and `other`, with the `side` and `fee` of this
 * account.
 */
export interface PrivateTradeView {
  offer: number;
  market: string;
  time_ms: number;
  height: number;
  price: number;
  size: number;
  side: "buy" | "sell";
  other: string;
  position: number;
  fee: Units | null;
}

/** Trades of an account outside the book, newest first. */
export interface PrivateTrades {
  trades: PrivateTradeView[];
}

/**
 * A signed receipt: the node with the consensus key `node` took `envelope`, at its `height` and
 * local time.
 */
export interface ReceiptView {
  envelope: string;
  height: number;
  time_ms: number;
  node: string;
  signature: string;
  last_valid?: number;
  receipt?: ReceiptView;
}

/** The result for one envelope: either a receipt or an error. */
export interface Result {
  receipt?: ReceiptView;
  error?: Refusal;
  last_valid?: number;
}

/** One result for each envelope, in order. */
export interface Results {
  results: Result[];
}

/** How far an envelope has come: accepted, sequenced, executed, committed, final, or rejected. */
export interface EnvelopeStatus {
  id: string;
  state: string;
  height: number | null;
  position: number | null;
  code: string;
  rejections: [number, string][];
  last_valid: number | null;
  message: string;
  next: string;
}
