// The trades of an account in all markets, from its stream and from a node's history.

import type { FilledView, OwnTrades, OwnTradeView } from "@outcry/protocol";

export const FILLS_MAX = 200; // more: the oldest are forgotten

export interface Fill extends Omit<OwnTradeView, "height"> {
  key: string;
  market: string;
  account: string;
  /** The stream names no time, so until the history has, `time_ms` is by this device's clock. */
  isTimed: boolean;
}

export class Tape {
  readonly #fills = new Map<string, Fill>();

  /** The newest first. */
  rows(): Fill[] {
    const all = [...this.#fills.values()].sort(
      (one, other) => other.time_ms - one.time_ms || other.number - one.number,
    );
    for (const { key } of all.splice(FILLS_MAX)) this.#fills.delete(key);
    return all;
  }

  clear(): void {
    this.#fills.clear();
  }

  hear(account: string, event: FilledView, time_ms: number): void {
    const { market, trade: number, price, size, side, role, order, fee } = event;
    const key = keyOf(market, number, order);
    if (this.#fills.has(key)) return;
    const fields = { number, price, size, side, role: role === "maker" ? role : "taker" } as const;
    this.#fills.set(key, { ...fields, order, fee, time_ms, key, market, account, isTimed: false });
  }

  recall(account: string, { market, trades }: OwnTrades): void {
    for (const trade of trades) {
      const key = keyOf(market, trade.number, trade.order);
      this.#fills.set(key, { ...trade, key, market, account, isTimed: true });
    }
  }
}

/** With the order, since an account and its subaccount can be the two sides of one trade. */
function keyOf(market: string, trade: number, order: number): string {
  return `${market}/${trade}/${order}`;
}
