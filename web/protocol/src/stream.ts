// Subscriptions over one WebSocket, which follows the `Api` from node to node.
//
// A listener hears a snapshot, then every update in order. After a gap, a lost connection or
// another node it hears a snapshot again, and has to begin anew from it.

import type { Api } from "./api.ts";
import { ANSWER_BYTES_MAX, type Endpoint } from "./endpoint.ts";
import type { Refused } from "./refused.ts";
import { every, jittered } from "./waiting.ts";

const BEAT_MS = 2_000; // a quiet node is pinged so often
const SILENT_BEATS_MAX = 3; // more without a word: it hangs, and is left
const RECONNECT_MS_MIN = 100;
const RECONNECT_MS_MAX = 4_000;
const REFUSED_MS_MIN = 1_000; // until a subscription that was refused is tried again
const REFUSED_MS_MAX = 60_000;
const OWN_FAULT_CODES_FROM = 4_000; // a stream that ends with such a code says nothing of the node

export interface Topic {
  channel: string;
  market?: string;
  interval?: string;
  account?: string;
  room?: string;
  group?: number;
}

interface Listener {
  hear(data: unknown, isSnapshot: boolean): void;
  onRefused?: ((refused: Refused) => void) | undefined;
  hasSnapshot: boolean;
}

interface Subscription {
  topic: Topic;
  listeners: Set<Listener>;
  /** That of the request whose snapshot counts; 0 if the node has no such subscription. */
  id: number;
  /** That of the last message; null while updates are of no use. */
  sequence: number | null;
  retryMs: number;
  retryAt: number;
}

interface Message extends Topic {
  type: string;
  id?: number;
  sequence: number;
  height?: number;
  data: unknown;
}

export class Stream {
  readonly #api: Api;
  readonly #onLive: (isLive: boolean) => void;
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #due = new Set<Subscription>();
  readonly #stops: (() => void)[];
  #link: { socket: WebSocket; endpoint: Endpoint } | null = null;
  #isLive = false;
  #isClosed = false;
  #requests = 0;
  #silentBeats = 0;
  #reconnectMs = RECONNECT_MS_MIN;
  #reconnecting: ReturnType<typeof setTimeout> | undefined;

  constructor(api: Api, onLive: (isLive: boolean) => void = () => {}) {
    this.#api = api;
    this.#onLive = onLive;
    const follow = (node: string) => {
      if (this.#link && this.#link.endpoint.url !== node) this.#drop();
    };
    this.#stops = [every(BEAT_MS, () => this.#beat()), api.onSwitch(follow)];
    void this.#connect();
  }

  /** Returns how to stop. A refused subscription is tried again, less and less often. */
  subscribe<T>(
    topic: Topic,
    hear: (data: T, isSnapshot: boolean) => void,
    onRefused?: (refused: Refused) => void,
  ): () => void {
    const key = keyOf(topic);
    const fresh = { id: 0, sequence: null, retryMs: REFUSED_MS_MIN, retryAt: 0 };
    const subscription = this.#subscriptions.get(key) ?? { topic, listeners: new Set(), ...fresh };
    const listener: Listener = { hear, onRefused, hasSnapshot: false };
    this.#subscriptions.set(key, subscription);
    subscription.listeners.add(listener);
    this.#renew(subscription);
    return () => {
      if (!subscription.listeners.delete(listener) || subscription.listeners.size) return;
      this.#subscriptions.delete(key);
      this.#due.delete(subscription);
      if (subscription.id) this.#send({ op: "unsubscribe", ...subscription.topic });
    };
  }

  /** Have all listeners of a topic begin anew, as after a checksum that is wrong. */
  resubscribe(topic: Topic): void {
    const subscription = this.#subscriptions.get(keyOf(topic));
    if (!subscription || subscription.sequence === null) return;
    subscription.sequence = null;
    this.#renew(subscription);
  }

  close(): void {
    this.#isClosed = true;
    for (const stop of this.#stops) stop();
    this.#drop();
  }

  async #connect(): Promise<void> {
    const endpoint = await this.#api.reach().catch(() => null);
    if (this.#isClosed) return;
    if (!endpoint) return this.#drop();
    const socket = new WebSocket(endpoint.streamUrl);
    this.#link = { socket, endpoint };
    this.#silentBeats = 0;
    socket.onopen = () => {
      this.#send({ op: "ping" });
      for (const subscription of this.#subscriptions.values()) this.#renew(subscription);
    };
    socket.onmessage = ({ data }) => {
      const message = messageIn(data, endpoint);
      if (!message) return this.#leave();
      this.#silentBeats = 0;
      this.#setLive(true);
      this.#api.heard(message.height);
      if (message.type === "error") this.#refuse(message.id, endpoint.refusalIn(message));
      else this.#receive(message);
    };
    socket.onclose = ({ code }) => (code >= OWN_FAULT_CODES_FROM ? this.#drop() : this.#leave());
    socket.onerror = () => this.#leave();
  }

  /** Go on with another node, if there is one. */
  #leave(): void {
    if (this.#link) this.#api.demote(this.#link.endpoint.url);
    this.#drop();
  }

  #drop(): void {
    if (this.#link) {
      const { socket } = this.#link;
      socket.onopen = socket.onmessage = socket.onclose = socket.onerror = null;
      socket.close();
    }
    this.#link = null;
    for (const subscription of this.#subscriptions.values()) {
      subscription.id = 0;
      subscription.sequence = null;
    }
    this.#setLive(false);
    clearTimeout(this.#reconnecting);
    if (this.#isClosed) return;
    this.#reconnecting = setTimeout(() => this.#connect(), jittered(this.#reconnectMs));
    this.#reconnectMs = Math.min(2 * this.#reconnectMs, RECONNECT_MS_MAX);
  }

  /** Beats are counted, not seconds: a browser that has slept has not heard silence. */
  #beat(): void {
    if (!this.#link) return;
    if (this.#silentBeats >= SILENT_BEATS_MAX) {
      this.#leave();
      return;
    }
    if (this.#silentBeats++) this.#send({ op: "ping" });
    if (!this.#isLive) return;
    this.#reconnectMs = RECONNECT_MS_MIN;
    for (const subscription of this.#subscriptions.values()) {
      if (!subscription.id && Date.now() >= subscription.retryAt) this.#renew(subscription);
    }
    void this.#api.review();
  }

  /** Ask for a snapshot: once for all listeners that come in the same turn. */
  #renew(subscription: Subscription): void {
    this.#due.add(subscription);
    queueMicrotask(() => {
      if (!this.#due.delete(subscription)) return;
      if (this.#link?.socket.readyState !== WebSocket.OPEN) return;
      if (subscription.id) this.#send({ op: "unsubscribe", ...subscription.topic });
      subscription.id = ++this.#requests;
      this.#send({ op: "subscribe", ...subscription.topic, id: subscription.id });
    });
  }

  #send(request: object): void {
    const socket = this.#link?.socket;
    if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(request));
  }

  #receive(message: Message): void {
    const subscription = this.#subscriptions.get(keyOf(message));
    if (!subscription) return;
    if (message.type === "snapshot" && message.id === subscription.id) {
      subscription.retryMs = REFUSED_MS_MIN;
      for (const listener of subscription.listeners) listener.hasSnapshot = true;
      dispatch(subscription, message);
    } else if (message.type === "snapshot") {
      subscription.sequence = null; // of an earlier request; that of the newest follows
    } else if (message.type === "update" && subscription.sequence !== null) {
      if (message.sequence === subscription.sequence + 1) dispatch(subscription, message);
      else this.resubscribe(subscription.topic);
    }
  }

  #refuse(id: number | undefined, refused: Refused): void {
    const subscription = [...this.#subscriptions.values()].find((item) => item.id === id);
    if (!subscription) return;
    subscription.id = 0;
    subscription.sequence = null;
    subscription.retryAt = Date.now() + subscription.retryMs;
    subscription.retryMs = Math.min(2 * subscription.retryMs, REFUSED_MS_MAX);
    for (const listener of subscription.listeners) listener.onRefused?.(refused);
  }

  #setLive(isLive: boolean): void {
    if (isLive === this.#isLive) return;
    this.#isLive = isLive;
    this.#onLive(isLive);
  }
}

/** The same for a request and the messages that answer it. */
function keyOf({ channel, market, interval = "1m", account, room, group = 1 }: Topic): string {
  return [channel, market, interval, account, room, group].join(" ").toLowerCase();
}

function messageIn(text: unknown, endpoint: Endpoint): Message | null {
  if (typeof text !== "string" || text.length > ANSWER_BYTES_MAX) return null;
  try {
    return endpoint.parse(text) as Message;
  } catch {
    return null;
  }
}

function dispatch(subscription: Subscription, { type, sequence, data }: Message): void {
  subscription.sequence = sequence;
  for (const listener of subscription.listeners) {
    try {
      if (listener.hasSnapshot) listener.hear(data, type === "snapshot");
    } catch (error) {
      queueMicrotask(() => {
        throw error; // reported as uncaught, and the other listeners still hear
      });
    }
  }
}
