// What an envelope can ask for: the actions of traders (docs/internals/formats.md).
//
// Markets and tokens are ids, prices ticks, sizes lots, addresses hex. An `OrderName` is the number
// that the exchange gave an order, or your client id.

import type { Units } from "./amounts.ts";
import { unhex, type Value } from "./codec.ts";
import * as encode from "./views/encoders.ts";

export type Action = readonly Value[];
export type OrderName = number | string;
export type Side = keyof typeof SIDES;
export type Lifetime = keyof typeof LIFETIMES;
export type SelfTrade = keyof typeof SELF_TRADES;
type Amount = Units | bigint;

const SIDES = { buy: 1, sell: 2 } as const;
const LIFETIMES = { gtc: 1, ioc: 2, fok: 3, post_only: 4 } as const;
const SELF_TRADES = { resting: 1, incoming: 2, both: 3, incoming_owner: 4 } as const;
const TRIGGERS = { rises: 1, falls: 2 } as const;

export interface Order {
  market: number;
  side: Side;
  /** 0 for an order at the market. */
  price: number;
  size: number;
  /** "gtc" unless told, and "ioc" at the market. */
  lifetime?: Lifetime;
  /** Which is cancelled if it meets an order of the same account: "resting" unless told. */
  selfTrade?: SelfTrade;
  clientId?: string;
  /** Cut it to the position, or in a spot market to the free balance. */
  reduceOnly?: boolean;
}

export function place(order: Order): Action {
  const { market, side, price, size, selfTrade = "resting", clientId = "" } = order;
  const lifetime = LIFETIMES[order.lifetime ?? (price ? "gtc" : "ioc")];
  const encoder = order.reduceOnly ? encode.reduce : encode.place;
  return encoder(market, SIDES[side], price, size, lifetime, SELF_TRADES[selfTrade], clientId);
}

export function cancel(market: number, order: OrderName): Action {
  return typeof order === "number"
    ? encode.cancel(market, order)
    : encode.cancelClient(market, order);
}

/** In one market, or in all. */
export const cancelAll = (market: number | null = null): Action => encode.cancelAll(market);
/** Cancel everything if `ms` pass without this being sent again; 0 switches it off. */
export const cancelAfter = (ms: number): Action => encode.cancelAfter(ms);
/** Cancel all orders, and all that this key has signed before. */
export const fence = (): Action => encode.fence();
/** Carry out all actions of the envelope, or none. */
export const together = (): Action => encode.together();

export interface Replacement {
  market: number;
  order: OrderName;
  price: number;
  /** It counts what is filled already. */
  size: number;
  postOnly?: boolean;
  selfTrade?: SelfTrade;
}

export function replace(replacement: Replacement): Action {
  const { market, order, price, size, postOnly = false, selfTrade = "resting" } = replacement;
  return encode.replace(market, order, price, size, postOnly, SELF_TRADES[selfTrade]);
}

export interface Condition {
  when: keyof typeof TRIGGERS;
  trigger: number;
  /** The distance in ticks at which the trigger follows the market. */
  trail?: number;
  /** The client id of an order that ends this one, and is ended by it. */
  other?: string;
  /** A waiting order whose place this one takes. */
  instead?: OrderName;
}

/** Place `order` when the market reaches the trigger. */
export function conditional(order: Order, condition: Condition): Action {
  const { when, trigger, trail = 0, other = "", instead = 0 } = condition;
  return encode.conditional(place(order), TRIGGERS[when], trigger, trail, other, instead);
}

/** Buy when the price rises to the trigger, or sell when it falls to it. */
export function stop(order: Order, condition: Omit<Condition, "when">): Action {
  return conditional(order, { ...condition, when: order.side === "buy" ? "rises" : "falls" });
}

/** Sell when the price rises to the trigger, or buy when it falls to it. */
export function takeProfit(order: Order, condition: Omit<Condition, "when">): Action {
  return conditional(order, { ...condition, when: order.side === "buy" ? "falls" : "rises" });
}

/** `entry` is from `place` or `placeUntil`; the one or two `exits` may also be conditional. */
export const bracket = (entry: Action, exits: readonly Action[]): Action =>
  encode.bracket(entry, exits);
export const placeUntil = (order: Order, untilMs: number): Action =>
  encode.placeUntil(place(order), untilMs);
/** `entry` is from `place` or `placeUntil`. */
export const iceberg = (entry: Action, visible: number): Action => encode.iceberg(entry, visible);
export const allOrNone = (order: Order): Action => encode.allOrNone(place(order));

export function twap(order: Order, slices: number, spanMs: number): Action {
  return encode.twap(place(order), slices, spanMs);
}

export function participate(order: Order, ratePpm: number, spanMs: number): Action {
  return encode.participate(place(order), ratePpm, spanMs);
}

export function commit(market: number, hash: Uint8Array, bonds: [Amount, Amount]): Action {
  return encode.commit(market, hash, bonds.map(BigInt));
}

export const reveal = (order: Order, salt: Uint8Array): Action => encode.reveal(place(order), salt);

export function offer(order: Order, to: string, untilMs = 0): Action {
  return encode.offer(place(order), addressBytes(to), untilMs);
}

export function accept(market: number, number: number, size: number): Action {
  return encode.accept(market, number, size);
}

export const addMargin = (token: number, units: Amount): Action =>
  encode.addMargin(token, BigInt(units));
/** With 0 units, all that may leave. */
export const removeMargin = (token: number, units: Amount): Action =>
  encode.removeMargin(token, BigInt(units));
export const setLeverage = (market: number, leverage: number): Action =>
  encode.setLeverage(market, leverage);
export const backstop = (order: Order): Action => encode.backstop(place(order));

/** Add `units` of dollars to the margin, set the leverage and place `order`, all or nothing. */
export function leveraged(order: Action, units: Amount, leverage: number): Action {
  return encode.leveraged(order, BigInt(units), leverage);
}

/** Place `order` in a subaccount that risks `units` and no more, with the `exits` of a bracket. */
export function isolate(
  order: Order,
  units: Amount,
  leverage: number,
  exits: Action[] = [],
): Action {
  return exits.length > 0
    ? encode.isolateBracket(place(order), BigInt(units), leverage, exits)
    : encode.isolate(place(order), BigInt(units), leverage);
}

/** `fee` of the `units` go to whoever has the vault pay the rest. */
export function withdraw(token: number, units: Amount, recipient: string, fee: Amount = 0): Action {
  return encode.withdraw(token, BigInt(units), addressBytes(recipient), BigInt(fee));
}

/** To another account of the same owner, by its number. */
export function transfer(token: number, units: Amount, to: number): Action {
  return encode.transfer(token, BigInt(units), to);
}

export function pay(token: number, units: Amount, to: string): Action {
  return encode.pay(token, BigInt(units), addressBytes(to));
}

/** Pay up to `feeMax` units for a full rollup block, which publishes all trades. */
export const requestFullRollup = (token: number, feeMax: Amount): Action =>
  encode.requestFullRollup(token, BigInt(feeMax));

export const closeAccount = (): Action => encode.closeAccount();
export const refer = (referrer: string): Action => encode.refer(addressBytes(referrer));
export const takeName = (name: string): Action => encode.takeName(name);

export interface Room {
  /** Without the #. */
  name: string;
  about?: string;
  slowMs?: number;
  keepHours?: number;
  moderators?: readonly string[];
}

export function setRoom(room: Room): Action {
  const { name, about = "", slowMs = 0, keepHours = 0, moderators = [] } = room;
  return encode.setRoom(name, about, slowMs, keepHours, moderators.map(addressBytes));
}

export const closeRoom = (name: string): Action => encode.closeRoom(name);

export function lease(cid: Uint8Array, size: number, pieces: Uint8Array, epochs: number): Action {
  return encode.lease(cid, size, pieces, epochs);
}

export const endLease = (cid: Uint8Array): Action => encode.endLease(cid);

export interface Listing {
  symbol: string;
  base: number;
  quote: number;
  lotUnits: number;
  tickUnits: number;
  makerPpm: number;
  takerPpm: number;
  /** Of its liquidity pool: 100, 500, 10,000, or 3,000 unless told. */
  poolFeePpm?: number;
}

export function openMarket(listing: Listing): Action {
  const { symbol, base, quote, lotUnits, tickUnits, makerPpm, takerPpm, poolFeePpm } = listing;
  const open = encode.openMarket(symbol, base, quote, lotUnits, tickUnits, makerPpm, takerPpm);
  return poolFeePpm === undefined ? open : encode.openMarketWithPoolFee(open, poolFeePpm);
}

export const closeMarket = (market: number): Action => encode.closeMarket(market);

/**
 * Set `units` of the lent token aside to buy seized pledges of `token`, at so much below their price
 * or cheaper. It replaces the account's bid for that token; with 0 units there is none.
 */
export function bidForPledges(token: number, discountPpm: number, units: Amount): Action {
  return encode.bid(token, discountPpm, BigInt(units));
}

export interface Provision {
  market: number;
  /** The range in pool ticks. */
  lower: number;
  upper: number;
  /** The most units to pay. */
  base: Amount;
  quote: Amount;
  /** The pool's prices that you accept. */
  lowest: number;
  highest: number;
  /** It holds one token, and ends when that is sold. */
  isRangeOrder?: boolean;
  wantsCover?: boolean;
}

export function addLiquidity(provision: Provision): Action {
  const { market, lower, upper, isRangeOrder = false, wantsCover = false } = provision;
  const { base, quote, lowest, highest } = provision;
  const limits = [BigInt(base), BigInt(quote), lowest, highest] as const;
  return encode.addLiquidity(market, lower, upper, ...limits, isRangeOrder, wantsCover);
}

/** Add to a position, whose range stays as it is. */
export function increaseLiquidity(position: number, provision: Provision): Action {
  const { market, base, quote, lowest, highest } = provision;
  return encode.increaseLiquidity(market, position, BigInt(base), BigInt(quote), lowest, highest);
}

/** Take so many millionths out of a position, and get all its earnings. */
export function decreaseLiquidity(position: number, ppm: number): Action {
  return encode.decreaseLiquidity(position, ppm);
}

export const removeLiquidity = (position: number): Action => encode.removeLiquidity(position);
/** Get the fees and rewards of a position that is a minute old. */
export const collect = (position: number): Action => encode.collect(position);

export function fundReward(market: number, token: number, units: Amount, days: number): Action {
  return encode.fundReward(market, token, BigInt(units), days);
}

/** Offer `units` of the quote token as cover for new positions; 0 takes back what is free. */
export const setCover = (market: number, units: Amount): Action =>
  encode.setCover(market, BigInt(units));

/** Trade `token` through `markets`: give at most `give` units, and get at least `get`. */
export interface Conversion {
  token: number;
  markets: readonly number[];
  give: Amount;
  get: Amount;
  isExactOutput?: boolean;
}

/** With a `payee`, that account gets the output; the key then needs the scopes of `pay`, too. */
export function convert(conversion: Conversion, payee?: string): Action {
  const { token, markets, give, get, isExactOutput = false } = conversion;
  const terms = [token, markets, BigInt(give), BigInt(get), isExactOutput] as const;
  if (payee === undefined) return encode.convert(...terms);
  return encode.convertAndPay(...terms, addressBytes(payee));
}

/** Borrow until the end of an envelope that has `together`. */
export const flashLoan = (token: number, units: Amount): Action =>
  encode.flashLoan(token, BigInt(units));

/** Burn a fee, and have validators try an ERC-20 contract. */
export function proposeToken(symbol: string, contract: string, decimals: number): Action {
  return encode.proposeToken(symbol, addressBytes(contract), decimals);
}

export function addressBytes(address: string): Uint8Array {
  if (!/^0x[0-9a-f]{40}$/i.test(address))
    throw new RangeError("an address is 0x and 40 hex digits");
  return unhex(address);
}

export type OutcomeAnswer = "yes" | "no";

export interface OutcomeOrder {
  outcome: number;
  side: Side;
  answer: OutcomeAnswer;
  /** That of the answer, in hundredths of the margin token. */
  price: number;
  size: number;
  /** "gtc" unless told. */
  lifetime?: Lifetime;
}

/**
 * Buy or sell contracts. If the market is void, or the network ends before a rollup block has
 * published the result, each contract of either side pays one half.
 */
export function placeOutcome(order: OutcomeOrder): Action {
  const { outcome, side, answer, price, size, lifetime = "gtc" } = order;
  return encode.placeOutcome(outcome, SIDES[side], answer, price, size, LIFETIMES[lifetime]);
}
