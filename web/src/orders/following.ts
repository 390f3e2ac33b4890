// Keeps the orders and fills of the shown account up to date, its isolated subaccounts included.

import {
  type EnvelopeView,
  type EventView,
  type Orders,
  type OwnTrades,
  pause,
} from "@outcry/protocol";
import { batch, signal } from "@preact/signals";
import { type AccountNews, address, onAccount } from "../account/session.ts";
import { api, stream } from "../app/connection.ts";
import { market } from "../app/route.ts";
import { paced } from "../market/paced.ts";
import { announce } from "./announcing.ts";
import { type Fill, Tape } from "./history/tape.ts";
import { ENDED_MAX, Ledger } from "./ledger.ts";
import { margins } from "./margin/margins.ts";
import { isLive, type Order } from "./order.ts";

const RECALL_PAUSE_MS = 1_000; // between two readings of an account's history
const RETRY_MS = 5_000;
const OPEN_ORDERS_MAX = 1_000; // an account cannot have more
const FILLS_PER_MARKET = 100;
const SUBACCOUNTS_MAX = 16; // more are not followed: a stream has 64 subscriptions

export const ledger = new Ledger();
export const orders = signal<Order[]>([]);
export const fills = signal<Fill[]>([]);
/** The account's tier of fees; 0 for none. */
export const tier = signal(0);

const tape = new Tape();
const followers = new Map<string, Follower>();
const publishing = paced(publish);

/** Show the ledger as it is now. */
export function publish(): void {
  batch(() => {
    orders.value = ledger.rows();
    fills.value = tape.rows();
  });
}

/** Follows one account: its stream at once, and its history a little later. */
class Follower {
  readonly #account: string;
  /** The markets whose fills were read since the last snapshot, and have not changed. */
  readonly #read = new Set<string>();
  #leave = () => {};
  #isDue = false;
  #isReading = false;

  constructor(account: string) {
    this.#account = account;
  }

  subscribe(): void {
    const topic = { channel: "account", account: this.#account };
    this.#leave = stream.subscribe<AccountNews>(topic, (news) => this.hear(news));
  }

  leave(): void {
    this.#leave();
  }

  hear(news: AccountNews): void {
    if ("events" in news) {
      for (const event of news.events) this.#happened(event);
      announce(news.events);
      if (news.events.some((event) => "order" in event || event.type === "armed")) this.recall();
    } else {
      ledger.snapshot(this.#account, news);
      this.#read.clear();
      if (news.account) this.recall();
    }
    publishing.ask();
  }

  recall(): void {
    this.#isDue = true;
    if (!this.#isReading) void this.#readWhileDue();
  }

  get #isWanted(): boolean {
    return followers.get(this.#account) === this;
  }

  #happened(event: EventView): void {
    ledger.hear(this.#account, event);
    if (event.type === "isolated") followSubaccount(event.subaccount.toLowerCase());
    if (event.type !== "filled") return;
    tape.hear(this.#account, event, Date.now());
    this.#read.delete(event.market);
  }

  async #readWhileDue(): Promise<void> {
    this.#isReading = true;
    while (this.#isDue && this.#isWanted) {
      this.#isDue = false;
      try {
        await this.#readOrders();
        await this.#readFills();
        await pause(RECALL_PAUSE_MS);
      } catch {
        this.#isDue = true; // the top bar says that no node answers
        await pause(RETRY_MS);
      }
    }
    this.#isReading = false;
  }

  async #readOrders(): Promise<void> {
    const read = async (status: string, limit: number) => {
      const page = await this.#get<Orders>("orders", { status, limit });
      if (this.#isWanted) ledger.recall(this.#account, page.orders);
      publishing.ask();
    };
    const unplaced = () => this.#orders().filter((order) => isLive(order) && !order.height);
    await read("history", ENDED_MAX);
    if (unplaced().some(({ status }) => status === "open")) await read("open", OPEN_ORDERS_MAX);
    // Orders that wait are in no history.
    for (const { key, envelope } of unplaced().filter(({ status }) => status === "waiting")) {
      const view = await api.get<EnvelopeView>(`/v1/envelopes/${envelope}`).catch(() => null);
      if (view?.height) ledger.amend(key, { height: view.height });
    }
    publishing.ask();
  }

  async #readFills(): Promise<void> {
    const traded = this.#orders().filter(({ filled }) => filled > 0);
    const heard = tape.rows().filter((fill) => fill.account === this.#account && !fill.isTimed);
    const symbols = new Set([
      market.peek().symbol,
      ...[...traded, ...heard].map((it) => it.market),
    ]);
    for (const symbol of symbols) {
      if (this.#read.has(symbol)) continue;
      const page = await this.#get<OwnTrades>("trades", {
        market: symbol,
        limit: FILLS_PER_MARKET,
      });
      if (!this.#isWanted) return;
      tape.recall(this.#account, page);
      this.#read.add(symbol);
      publishing.ask();
    }
  }

  #orders(): Order[] {
    return ledger.rows().filter(({ account }) => account === this.#account);
  }

  #get<T>(route: string, query: Record<string, string | number>): Promise<T> {
    return api.get<T>(`/v1/accounts/${this.#account}/${route}`, query);
  }
}

/** Read the histories again, for an order of which the stream may have said nothing. */
export function recall(): void {
  for (const follower of followers.values()) follower.recall();
}

function followSubaccount(account: string): void {
  if (followers.has(account) || followers.size > SUBACCOUNTS_MAX) return;
  const follower = new Follower(account);
  followers.set(account, follower);
  follower.subscribe();
}

function begin(account: string | null): void {
  for (const follower of followers.values()) follower.leave();
  followers.clear();
  ledger.clear();
  tape.clear();
  if (account) followers.set(account, new Follower(account));
  publish();
}

onAccount((news) => {
  const account = address.peek();
  if (followers.keys().next().value !== account) begin(account);
  if (account) followers.get(account)?.hear(news);
  if (!("events" in news)) tier.value = news.account?.fees.tier ?? 0;
  else for (const event of news.events) if (event.type === "tier_changed") tier.value = event.tier;
});

margins.subscribe((all) => {
  for (const margin of all) if (margin.isolated) followSubaccount(margin.address);
});

market.subscribe(recall);
