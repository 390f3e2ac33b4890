// Sending orders and their changes, and seeing each to an end that the trader is told of.

import {
  type Action,
  type BookView,
  cancel,
  cancelAll,
  type EnvelopeView,
  pause,
  type Receipt,
  type Refusal,
  Refused,
  type Trader,
} from "@outcry/protocol";
import { askToConnect, trader } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { t } from "../app/texts.ts";
import { changing } from "./composing.ts";
import { farPercent } from "./costs.ts";
import { ledger, orders, publish, recall } from "./following.ts";
import type { Ledger } from "./ledger.ts";
import { refreshMargins } from "./margin/margins.ts";
import { type Change, hasEnded, isChangeable, isLive, isUnderWay, type Order } from "./order.ts";
import { failureText, refusalText } from "./wording.ts";

const SLOW_MS = 700; // an order that takes longer is asked for, to show whether it has its place
const STREAM_LAG_MS = 1_000; // so long the stream gets to tell of what is executed,
const HISTORY_LAG_MS = 10_000; // and then so long the history

type OrderRequest = Parameters<Ledger["begin"]>[0];

/** Send actions of which the last places an order; its row is there before anything is signed. */
export async function sendOrder(request: OrderRequest, actions: readonly Action[]): Promise<void> {
  const signer = trader.peek();
  if (!signer) return askToConnect();
  const key = request.clientId;
  const advance = (facts: Partial<Order>) => {
    ledger.advance(key, facts);
    publish();
  };
  ledger.begin(request);
  publish();
  try {
    const onSigned = (envelope: string) => ledger.advance(key, { envelope });
    const receipt = await deliver(signer, actions, request.account, onSigned);
    ledger.amend(key, { receipt });
    advance({ status: "accepted" });
    void watchSequencing(key, receipt.envelope);
    const outcome = await signer.outcome(receipt.envelope);
    void refreshMargins();
    ledger.amend(key, { height: outcome.height ?? 0 });
    const refusal = refusalIn(outcome);
    if (refusal) notify(refusalText(refusal), "error");
    const isPlaced = !outcome.code && outcome.rejections.every(([at]) => at < actions.length - 1);
    advance(isPlaced ? {} : { status: "refused", refusal });
    if (isPlaced && !(await isHeardOf(key))) advance({ status: "executed" });
  } catch (error) {
    const order = ledger.get(key);
    if (!order || !isUnderWay(order)) return; // the stream knows better
    const isRefused = error instanceof Refused && !error.isInDoubt;
    advance(isRefused ? { status: "refused", refusal: error } : { status: "unknown" });
    notify(failureText(error), "error");
  }
}

/** Have actions executed for an account. Throws the first refusal. */
export async function carryOut(actions: readonly Action[], account: string): Promise<void> {
  const signer = trader.peek();
  if (!signer) throw new Error(t("orders.notConnected"));
  const { envelope } = await deliver(signer, actions, account);
  const outcome = await signer.outcome(envelope);
  await refreshMargins();
  const refusal = refusalIn(outcome);
  if (refusal) throw new Refused(refusal.code, refusal.message, refusal.next);
}

export async function cancelOrder(key: string): Promise<void> {
  const order = ledger.get(key);
  const market = order && network.market(order.market);
  if (!order || !market || !isLive(order) || order.change === "cancel") return;
  // A replacement that is on its way keeps the client id, but not the number.
  const name = order.clientId || order.number;
  await whileChanging([order], "cancel", () => carryOut([cancel(market.id, name)], order.account));
}

/** In all markets, waiting orders and isolated subaccounts included. */
export async function cancelAllOrders(): Promise<void> {
  const going = orders.peek().filter((order) => !hasEnded(order));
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
    if (order.status === "open") await checkPrice(order, level);
    await carryOut([changing(market, order, level, size)], order.account);
  });
}

/** A slip of the hand must not sweep the book; the form lets you confirm such a price. */
async function checkPrice({ market, side, price: before }: Order, price: number): Promise<void> {
  if (side === "buy" ? price <= before : price >= before) return;
  const book = await api.get<BookView>(`/v1/markets/${market}/book`, { depth: 1 });
  const percent = farPercent(side, price, (side === "buy" ? book.asks : book.bids)[0]?.[0]);
  if (percent) throw new Error(t("orders.movedFar", { percent }));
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

function refusalIn({ code, rejections, message, next }: EnvelopeView): Refusal | undefined {
  const first = code || rejections[0]?.[1];
  return first ? { code: first, message, next } : undefined;
}
