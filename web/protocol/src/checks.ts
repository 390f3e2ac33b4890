// What is looked at before actions are signed. No node can read a sealed envelope, so none can
// refuse a wrong one in time: it would be void, and cost a bond.

import type { Action } from "./actions.ts";
import { STEPS_MAX, UNITS_MAX } from "./amounts.ts";
import { hex, type Signed } from "./codec.ts";
import type { Network } from "./network.ts";
import { Refused } from "./refused.ts";
import { DECIMALS_MAX, SYMBOL } from "./tokens.ts";
import type { Listed } from "./trust/pins.ts";
import { KIND } from "./views/encoders.ts";

export const DISCOUNT_PPM_MAX = 990_000; // of a bid for seized pledges
export const ACTIONS_MAX = 64;
export const ROUTE_MARKETS_MAX = 3;
export const POOL_TICKS_MAX = 887_272; // to either side of the price 1
export const CONTRACT_TICKS = 100; // the full payout of a contract on an outcome
export const ORDER_CONTRACTS_MAX = 1_000_000;
export const INDEX_TICKS_MAX = 2 ** 31 - 1;
const FEED_TIME_MS_MAX = 2 ** 47;
const SELL = 2; // as an action encodes that side
const REWARD_DAYS_MAX = 90;
const POOL_FEES_PPM: readonly unknown[] = [100, 500, 3_000, 10_000];
/** Actions that hold an order, or trade: nobody is to read them before their place is fixed. */
const TRADING: readonly unknown[] = [
  ...[KIND.place, KIND.reduce, KIND.placeUntil, KIND.iceberg, KIND.replace, KIND.isolate],
  ...[KIND.conditional, KIND.bracket, KIND.twap, KIND.participate, KIND.allOrNone],
  ...[KIND.offer, KIND.accept, KIND.backstop, KIND.leveraged, KIND.isolateBracket],
  ...[KIND.convert, KIND.convertAndPay, KIND.placeProven, KIND.placeOutcome],
  ...[KIND.addLiquidity, KIND.increaseLiquidity],
];
/** Actions whose first field is another action. */
const WRAPPING: readonly unknown[] = [
  ...[KIND.placeUntil, KIND.offer, KIND.reveal, KIND.conditional, KIND.twap, KIND.participate],
  ...[KIND.allOrNone, KIND.bracket, KIND.iceberg, KIND.isolate, KIND.backstop, KIND.leveraged],
  ...[KIND.isolateBracket, KIND.openMarketWithPoolFee],
  ...[KIND.openRestrictedMarket, KIND.openRestrictedRoom],
];
/** Actions whose first field is a market, or a token, and whose amounts depend on its terms. */
const IN_MARKET: readonly unknown[] = [
  ...[KIND.place, KIND.reduce, KIND.replace, KIND.commit, KIND.accept, KIND.setLeverage],
  ...[KIND.addLiquidity, KIND.increaseLiquidity, KIND.fundReward, KIND.setCover, KIND.closeMarket],
];
const IN_TOKEN: readonly unknown[] = [
  ...[KIND.withdraw, KIND.transfer, KIND.pay, KIND.addMargin, KIND.removeMargin, KIND.bid],
  ...[KIND.convert, KIND.convertAndPay, KIND.flashLoan, KIND.shield, KIND.requestFullRollup],
];
const BOUGHT_WITH_AT = 8; // the token among the fields of a purchase
export const CANCELS: unknown[] = [
  KIND.cancel,
  KIND.cancelClient,
  KIND.cancelAll,
  KIND.cancelAfter,
];
const NOBODY = hex(new Uint8Array(20));

/** Throws E101 for the mistakes that come from what people type, and E426 for lost money. */
export function checkActions(actions: readonly Action[], network: Network): void {
  need(actions.length >= 1 && actions.length <= ACTIONS_MAX, `1 to ${ACTIONS_MAX} actions`);
  for (const action of actions) check(action, network);
}

export function hasFence(actions: readonly Action[]): boolean {
  return actions.some(([kind]) => kind === KIND.fence);
}

/** Whether they do nothing but cancel orders: then late, or twice, is better than never. */
export function onlyCancel(actions: readonly Action[]): boolean {
  return actions.every(([kind]) => kind === KIND.fence || CANCELS.includes(kind));
}

/** Whether they trade, other than to get out of a position. */
export function needSeal(actions: readonly Action[], network: Network): boolean {
  return actions.some((action) => trades(action) && !isWayOut(action, network));
}

/** The markets and tokens by whose terms an action's numbers were made. */
export function listedIn(action: Action, network: Network): Listed[] {
  const [kind, first, second, third] = action;
  if (WRAPPING.includes(kind)) return listedIn(first as Action, network); // exits share its market
  const markets = IN_MARKET.includes(kind) ? [first] : [];
  const tokens = IN_TOKEN.includes(kind) ? [first] : [];
  if (kind === KIND.convert || kind === KIND.convertAndPay) markets.push(...(second as number[]));
  if (kind === KIND.fundReward) tokens.push(second);
  if (kind === KIND.openMarket) tokens.push(second, third);
  if (kind === KIND.buyItem) {
    const [, route = []] = (action.at(-1) ?? []) as number[][];
    markets.push(...route);
    tokens.push(action[BOUGHT_WITH_AT]);
  }
  return [
    ...markets.flatMap((id) => network.market(Number(id)) ?? []),
    ...tokens.flatMap((id) => network.token(Number(id)) ?? []),
  ];
}

/** A purchase trades if it has a route. */
function trades(action: Action): boolean {
  return action[0] === KIND.buyItem ? action.at(-1) !== null : TRADING.includes(action[0]);
}

/** Whether it only makes a position smaller: now, or at a trigger. */
function isWayOut([kind, first, side]: Action, network: Network): boolean {
  if (kind === KIND.placeOutcome) return side === SELL;
  if (kind === KIND.conditional || kind === KIND.leveraged) {
    return isWayOut(first as Action, network);
  }
  return kind === KIND.reduce && network.market(first as number)?.kind === "perpetual";
}

function check(action: Action, network: Network): void {
  const [kind, first, second, third, fourth] = action;
  checkPoolAction(action, network);
  checkOutcomeAction(action);
  if (kind === KIND.place || kind === KIND.reduce) {
    need(isSteps(third, 0) && isSteps(fourth, 1), "a price and a size that the market can have");
    need(/^[\x21-\x7e]{0,36}$/.test(String(action[7])), "a client id of up to 36 ASCII signs");
  } else if (kind === KIND.replace) {
    need(isSteps(third, 1) && isSteps(fourth, 1), "a price and a size above 0");
  } else if (kind === KIND.takeName) {
    need(/^([a-z][a-z0-9_]{2,19})?$/.test(String(first)), "a name of 3 to 20 of a-z, 0-9 and _");
  } else if (kind === KIND.withdraw || kind === KIND.pay) {
    need((second as bigint) > 0n, "an amount above 0");
    checkReceiver(hex(third as Uint8Array), network);
  } else if (kind === KIND.bid) {
    need(isSteps(second, 0) && (second as number) <= DISCOUNT_PPM_MAX, "a discount of 0 to 99%");
  } else if (kind === KIND.proposeToken) {
    need(SYMBOL.test(String(first)), "a symbol of up to 10 capitals and digits");
    need(isSteps(third, 0) && Number(third) <= DECIMALS_MAX, `0 to ${DECIMALS_MAX} decimals`);
  } else if (WRAPPING.includes(kind)) {
    if (kind === KIND.conditional) need(isSteps(third, 1), "a trigger above 0");
    const hasExits = kind === KIND.bracket || kind === KIND.isolateBracket;
    const exits = hasExits ? (action.at(-1) as Action[]) : [];
    if (hasExits) need(exits.length === 1 || exits.length === 2, "one or two exits");
    for (const inner of [first as Action, ...exits]) check(inner, network);
  }
}

function checkPoolAction(action: Action, network: Network): void {
  const [kind, , second, third, fourth, fifth, sixth, seventh] = action;
  if (kind === KIND.addLiquidity) {
    const [lower, upper] = [(second as Signed).value, (third as Signed).value];
    need(-POOL_TICKS_MAX <= lower && lower < upper && upper <= POOL_TICKS_MAX, "a valid range");
    need(isUnits(fourth, 0) && isUnits(fifth, 0), "amounts that the exchange can count");
    need(isSteps(sixth, 1) && isSteps(seventh, 1), "prices that the market can have");
  } else if (kind === KIND.convert || kind === KIND.convertAndPay) {
    const { length } = second as number[];
    need(length >= 1 && length <= ROUTE_MARKETS_MAX, `1 to ${ROUTE_MARKETS_MAX} markets`);
    need(isUnits(third, 1) && isUnits(fourth, 1), "amounts above 0");
    if (sixth) checkReceiver(hex(sixth as Uint8Array), network);
  } else if (kind === KIND.fundReward) {
    need(isUnits(third, 1), "an amount above 0");
    need(isSteps(fourth, 1) && Number(fourth) <= REWARD_DAYS_MAX, `1 to ${REWARD_DAYS_MAX} days`);
  } else if (kind === KIND.setCover) {
    need(isUnits(second, 0), "an amount that the exchange can count");
  } else if (kind === KIND.flashLoan) {
    need(isUnits(second, 1), "an amount above 0");
  } else if (kind === KIND.openMarketWithPoolFee) {
    need(POOL_FEES_PPM.includes(second), "a pool fee of 0.01, 0.05, 0.3 or 1%");
  }
}

function checkOutcomeAction([kind, , second, third, fourth, fifth]: Action): void {
  if (kind === KIND.placeOutcome) {
    need(isUnits(fourth, 1) && Number(fourth) < CONTRACT_TICKS, "a price of 0.01 to 0.99");
    need(
      isUnits(fifth, 1) && Number(fifth) <= ORDER_CONTRACTS_MAX,
      `1 to ${ORDER_CONTRACTS_MAX} contracts`,
    );
  } else if (kind === KIND.openOutcome) {
    need(Number.isSafeInteger((second as Signed).value), "a value that a feed can have");
  } else if (kind === KIND.openIndexOutcome) {
    need(Number(second) <= FEED_TIME_MS_MAX, "a time in milliseconds");
    need(isUnits(third, 1) && Number(third) <= INDEX_TICKS_MAX, "a price that an index can have");
  }
}

function checkReceiver(address: string, { vault, tokens }: Network): void {
  if (![NOBODY, vault, ...tokens.map((token) => token.address)].includes(address)) return;
  const next = "name an address whose key you or the receiver have";
  throw new Refused("E426", `nobody could use money that is sent to ${address}`, next);
}

function isSteps(value: unknown, least: number): boolean {
  return Number.isInteger(value) && (value as number) >= least && (value as number) <= STEPS_MAX;
}

function isUnits(value: unknown, least: number): boolean {
  return (value as bigint) >= least && (value as bigint) <= UNITS_MAX;
}

function need(isSo: boolean, what: string): void {
  if (!isSo) throw new Refused("E101", `this needs ${what}`, "correct it: nothing was sent");
}
