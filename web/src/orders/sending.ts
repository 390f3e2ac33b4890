// Sending orders and their changes, and seeing each to an end that the trader is told of.

import {
  type AccountView,
  type Action,
  type BookView,
  cancel,
  cancelAll,
  type EnvelopeView,
  type Market,
  type OwnAccounts,
  type PerpetualView,
  pause,
  type Receipt,
  type Refusal,
  Refused,
  type Trader,
} from "@outcry/protocol";
import { address, askToConnect, balances, trader } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { t } from "../app/texts.ts";
import { compareOrder } from "../prices/orders.ts";
import { comparisonText, readReferencePrices } from "../prices/PriceCheck.tsx";
import { type Execute, type Operation, perform, rollBack } from "./atomic.ts";
import { changing } from "./composing.ts";
import { ledger, orders, publish, recall } from "./following.ts";
import type { Ledger } from "./ledger.ts";
import { drawing, purchaseUnits } from "./margin/backing.ts";
import { refreshMargins } from "./margin/margins.ts";
import { type Change, hasEnded, isChangeable, isLive, isUnderWay, type Order } from "./order.ts";
import { failureText, refusalText } from "./wording.ts";

const SLOW_MS = 700; // an order that takes longer is asked for, to show whether it has its place
const STREAM_LAG_MS = 1_000; // so long the stream gets to tell of what is executed,
const HISTORY_LAG_MS = 10_000; // and then so long the history

type OrderRequest = Parameters<Ledger["begin"]>[0];

interface Sending {
  /** If so, it waits for others that do, and is composed from the balances that they leave. */
  movesMargin?: boolean;
  /** A sentence to add to a refusal. */
  advise?: (refusal: Refusal) => string;
}

/** Ends when all that was given to `inTurn` has; each envelope there has its own deadline. */
let turn: Promise<unknown> = Promise.resolve();

/** Do work that moves margin after all such work before it. */
export function inTurn<T>(work: () => Promise<T>): Promise<T> {
  const result = turn.then(work);
  turn = result.catch(() => null);
  return result;
}

/** Send operations of which the last places an order; its row is there before anything is signed. */
export async function sendOrder(
  request: OrderRequest,
  compose: () => Operation[],
  { movesMargin, advise }: Sending = {},
): Promise<void> {
  const signer = trader.peek();
  if (!signer) return askToConnect();
  const key = request.clientId;
  const advance = (facts: Partial<Order>) => {
    ledger.advance(key, facts);
    publish();
  };
  ledger.begin(request);
  publish();
  const executeOrder: Execute = async (actions, account) => {
    const onSigned = (envelope: string) => ledger.advance(key, { envelope });
    const receipt = await deliver(signer, actions, account, onSigned);
    ledger.amend(key, { receipt });
    advance({ status: "accepted" });
    void watchSequencing(key, receipt.envelope);
    const outcome = await signer.outcome(receipt.envelope);
    ledger.amend(key, { height: outcome.height ?? 0 });
    await refreshFunds();
    return outcome;
  };
  const attempt = async (): Promise<boolean> => {
    const done: Operation[] = [];
    try {
      const partly = await perform(compose(), executeOrder, done);
      if (partly) notify(t("orders.left.placed", { reason: refusalText(partly) }), "error");
      return true;
    } catch (error) {
      const order = ledger.get(key);
      const isRefused = error instanceof Refused && !error.isInDoubt;
      if (!isRefused && !(order && isUnderWay(order))) return false; // the stream knows better
      advance(isRefused ? { status: "refused", refusal: error } : { status: "unknown" });
      const left = await rollBack(done, execute);
      const advice = isRefused ? advise?.(error) : "";
      notify([failureText(error), advice, ...left].filter(Boolean).join(" "), "error");
      return false;
    }
  };
  const isPlaced = await (movesMargin ? inTurn(attempt) : attempt());
  publish();
  if (isPlaced && !(await isHeardOf(key))) advance({ status: "executed" });
}

/** Have actions executed for an account. Throws the first refusal. */
export function carryOut(actions: readonly Action[], account: string): Promise<void> {
  return carryOutAll(actions.map((action) => ({ account, action })));
}

/** Carry out operations and then `finish`. If one fails, take back the rest and name what stays. */
export async function carryOutAll(
  operations: readonly Operation[],
  finish?: () => Promise<void>,
): Promise<void> {
  const done: Operation[] = [];
  try {
    const partly = await perform(operations, execute, done);
    if (partly) notify(t("orders.left.done", { reason: refusalText(partly) }), "error");
    await finish?.();
  } catch (error) {
    const left = await rollBack(done, execute);
    throw left.length > 0 ? new Error([failureText(error), ...left].join(" ")) : error;
  }
}

/** Cancel an order, or several of one account and market in one envelope. */
export async function cancelOrder(...keys: string[]): Promise<void> {
  const going = keys
    .flatMap((key) => ledger.get(key) ?? [])
    .filter((order) => isLive(order) && order.change !== "cancel");
  const [first] = going;
  const market = first && network.market(first.market);
  if (!first || !market) return;
  // A replacement that is on its way keeps the client id, but not the number.
  const actions = going.map(({ clientId, number }) => cancel(market.id, clientId || number));
  await whileChanging(going, "cancel", () => carryOut(actions, first.account));
}

/** In all markets, waiting orders and isolated subaccounts included; it names what stays. */
export async function cancelAllOrders(): Promise<void> {
  const going = orders.peek().filter((order) => !hasEnded(order));
  const coming = going.filter(isUnderWay);
  await Promise.all([cancelIn(going), turn]);
  // These may have come later than the cancellation, or to a subaccount that was not open yet.
  await Promise.all(coming.map(({ key }) => cancelOnArrival(key)));
  await nameOrdersLeft();
}

async function cancelOnArrival(key: string): Promise<void> {
  const order = ledger.get(key);
  if (order && isUnderWay(order)) await isHeardOf(key);
  await cancelOrder(key);
  const arrived = ledger.get(key);
  if (arrived?.filled) notify(t("orders.left.traded", { market: arrived.market }), "error");
}

/** The owner's accounts that have open orders, also those that the page does not show. */
async function nameOrdersLeft(): Promise<void> {
  const own = await api.get<OwnAccounts>(`/v1/owners/${address.peek()}/accounts`).catch(() => null);
  const left = (own?.accounts ?? []).flatMap(({ subaccount, open_orders: count }) => {
    const text = t(subaccount ? "orders.left.ordersIn" : "orders.left.orders", {
      subaccount,
      count,
    });
    return count ? [text] : [];
  });
  if (left.length > 0) notify(left.join(" "), "error");
}

/** Cancel all in the accounts of these orders. */
async function cancelIn(going: Order[]): Promise<void> {
  const accounts = new Set(going.map(({ account }) => account));
  await Promise.all(
    [...accounts].map((account) => {
      const own = going.filter((order) => order.account === account && isLive(order));
      return whileChanging(own, "cancel", () => carryOut([cancelAll()], account));
    }),
  );
}

/** Give an order another price, or trigger. */
export function moveOrder(key: string, price: number): Promise<void> {
  return changeOrder(key, price, ledger.get(key)?.size ?? 0);
}

/** `size` counts what is filled already. */
export async function changeOrder(key: string, level: number, size: number): Promise<void> {
  const order = ledger.get(key);
  const market = order && network.market(order.market);
  if (!order || !market || !isChangeable(order)) return notify(t("orders.unchangeable"), "error");
  if (level === (order.trigger || order.price) && size === order.size) return;
  await whileChanging([order], { level, size }, async () => {
    if (order.status === "open") await checkPrice(market, order, level, size);
    const change = { account: order.account, action: changing(market, order, level, size) };
    await carryOutAll([...drawing(market.quote, addedCost(market, order, level, size)), change]);
  });
}

/** The quote units that a spot purchase needs more after a change. */
function addedCost({ kind, grid }: Market, order: Order, level: number, size: number): bigint {
  if (kind !== "spot" || order.side !== "buy") return 0n;
  const moved = level - (order.status === "open" ? order.price : order.trigger || order.price);
  const after = {
    price: order.price && order.price + moved,
    trigger: level,
    size: size - order.filled,
  };
  const before = { ...order, size: order.size - order.filled };
  return purchaseUnits(grid, after) - purchaseUnits(grid, before);
}

/** A slip of the hand must not sweep the book; the form lets you confirm such a price. */
async function checkPrice(market: Market, order: Order, price: number, size: number) {
  const [{ symbol, kind }, { side }] = [market, order];
  if (side === "buy" ? price <= order.price : price >= order.price) return;
  const [book, prices, contract] = await Promise.all([
    api.get<BookView>(`/v1/markets/${symbol}/book`, { depth: 1 }),
    readReferencePrices().catch(() => undefined), // no order depends on the node's history
    kind === "perpetual" ? api.get<PerpetualView>(`/v1/perpetuals/${symbol}`) : null,
  ]);
  const found = compareOrder(prices, {
    market,
    order: { side, price, size: size - order.filled },
    offers: side === "buy" ? book.asks : book.bids,
    index: contract?.index,
  });
  if (found?.needsConfirmation)
    throw new Error(t("orders.movedFar", { comparison: comparisonText(found) }));
}

async function whileChanging(some: Order[], change: Change, work: () => Promise<void>) {
  const mark = (value: Change | undefined) => {
    for (const { key } of some) {
      if (value || ledger.get(key)?.change === change) ledger.amend(key, { change: value });
    }
    publish();
  };
  if (!trader.peek()) return askToConnect();
  mark(change);
  try {
    await work();
    // An order that was only made smaller stays; others end, which the stream may not have said.
    const isDone = ({ key }: Order) => {
      const now = ledger.get(key);
      if (!now || !isLive(now)) return true;
      return change !== "cancel" && now.size === change.size && now.price === change.level;
    };
    if (!some.every(isDone)) await pause(STREAM_LAG_MS);
  } catch (error) {
    notify(failureText(error), "error");
  }
  mark(undefined);
}

async function execute(actions: readonly Action[], account: string): Promise<EnvelopeView> {
  const signer = trader.peek();
  if (!signer) throw new Error(t("orders.notConnected"));
  const { envelope } = await deliver(signer, actions, account);
  const outcome = await signer.outcome(envelope);
  await refreshFunds();
  return outcome;
}

/** Read the balances and the margins, which the stream may tell too late for what follows. */
export async function refreshFunds(): Promise<void> {
  const before = balances.peek();
  const reading = api.get<AccountView>(`/v1/accounts/${address.peek()}`).catch(() => null);
  const [view] = await Promise.all([reading, refreshMargins()]);
  if (view && balances.peek() === before) balances.value = view.balances;
}

/** If it is in doubt whether a node has taken the envelope, this waits until one knows it. */
async function deliver(
  signer: Trader,
  actions: readonly Action[],
  account: string,
  onSigned?: (envelope: string) => void,
): Promise<Receipt> {
  try {
    return await signer.submit(actions, onSigned, account);
  } catch (error) {
    if (!(error instanceof Refused && error.isInDoubt && error.envelope)) throw error;
    await signer.outcome(error.envelope);
    return { envelope: error.envelope, signature: null };
  }
}

async function watchSequencing(key: string, id: string): Promise<void> {
  for (await pause(SLOW_MS); ledger.get(key)?.status === "accepted"; await pause(SLOW_MS)) {
    const view = await api.get<EnvelopeView>(`/v1/envelopes/${id}`).catch(() => null);
    if (view?.state !== "sequenced") continue;
    ledger.advance(key, { status: "sequenced" });
    publish();
  }
}

/** Whether the stream or the history tells of an executed order, before it is too late for that. */
async function isHeardOf(key: string): Promise<boolean> {
  const isKnown = () => ledger.get(key)?.number !== 0;
  if (!isKnown()) await pause(STREAM_LAG_MS);
  if (isKnown()) return true;
  recall();
  await pause(HISTORY_LAG_MS);
  return isKnown();
}
