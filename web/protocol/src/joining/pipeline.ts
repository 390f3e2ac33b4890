// Sends envelopes as binary messages of a stream, on which the node also pushes their outcomes.
// It is only a cheaper way to a receipt: without one, the caller sends the same bytes by HTTP.

import { type Api, DOUBTFUL, IMPATIENT_MS } from "../api.ts";
import { encode } from "../codec.ts";
import { ANSWER_BYTES_MAX } from "../endpoint.ts";
import type { EnvelopeView } from "../views.ts";

const FOLLOWED_MAX = 1_024; // the outcomes of older envelopes are polled for
const OUTCOME_MS_MAX = 3_000; // an outcome that is not pushed by then is polled for
const IDLE_MS = 5_000; // without an envelope the stream is closed, so that a program can end
const RECONNECT_MS = 1_000; // between two attempts to open a stream
const UNSUPPORTED_MS = 300_000; // likewise after a node took no binary messages

export interface Attempt {
  /** Not checked yet. */
  receipt?: unknown;
  /** Whether the node may have taken the envelope without giving a receipt. */
  isInDoubt: boolean;
}

interface Result {
  receipt?: unknown;
  error?: { code: string };
}

interface Message extends Result {
  id?: number | null;
  results?: Result[];
  envelopes?: EnvelopeView[];
}

/** A value that is awaited; null if it does not come. */
interface Pending<T> {
  value: Promise<T | null>;
  settle(value: T | null): void;
}

export class Pipeline {
  readonly #api: Api;
  readonly #unanswered = new Map<unknown, Pending<Result>>();
  readonly #followed = new Map<string, Pending<EnvelopeView>>();
  #link: { socket: WebSocket; node: string } | null = null;
  #idle: ReturnType<typeof setTimeout> | undefined;
  #connectAt = 0;
  #requests = 0;

  constructor(api: Api) {
    this.#api = api;
  }

  async submit(wire: Uint8Array, id: string): Promise<Attempt> {
    if (this.#link?.node !== this.#api.node) void this.#connect();
    const link = this.#link;
    if (link?.socket.readyState !== WebSocket.OPEN) return { isInDoubt: false };
    this.#keepOpen();
    const [number, answer] = [++this.#requests, pending<Result>(IMPATIENT_MS)];
    this.#unanswered.set(number, answer);
    this.#followed.set(id, pending(OUTCOME_MS_MAX));
    const [oldest = ""] = this.#followed.keys();
    if (this.#followed.size > FOLLOWED_MAX) this.#followed.delete(oldest);
    link.socket.send(encode([number, [wire], true]).slice());
    const result = await answer.value;
    this.#unanswered.delete(number);
    if (result?.receipt) return { receipt: result.receipt, isInDoubt: false };
    this.#followed.get(id)?.settle(null);
    if (result?.error) return { isInDoubt: DOUBTFUL.includes(result.error.code) };
    this.#api.demote(link.node);
    this.#close();
    return { isInDoubt: true };
  }

  /** An envelope's status after its turn; null if the node does not push it in time. */
  async outcome(id: string, deadlineMs: number): Promise<EnvelopeView | null> {
    const followed = this.#followed.get(id);
    if (!followed) return null;
    const own = pending<EnvelopeView>(Math.min(deadlineMs, OUTCOME_MS_MAX));
    void followed.value.then(own.settle);
    return own.value;
  }

  async #connect(): Promise<void> {
    this.#close();
    if (Date.now() < this.#connectAt) return;
    this.#connectAt = Number.POSITIVE_INFINITY;
    try {
      const endpoint = await this.#api.reach();
      const socket = new WebSocket(endpoint.streamUrl);
      socket.onmessage = ({ data }) => this.#receive(data);
      socket.onclose = socket.onerror = () => this.#close();
      this.#link = { socket, node: endpoint.url };
      this.#keepOpen();
    } catch {
      // orders go on by HTTP, which reports what is wrong
    }
    this.#connectAt = Date.now() + RECONNECT_MS;
  }

  #receive(text: string): void {
    try {
      if (text.length > ANSWER_BYTES_MAX) throw new RangeError("the message is too long");
      this.#dispatch(JSON.parse(text));
    } catch {
      this.#close();
    }
  }

  #dispatch(message: Message): void {
    this.#unanswered.get(message.id)?.settle(message.results?.[0] ?? message);
    for (const status of message.envelopes ?? []) {
      this.#followed.get(status.id)?.settle(status);
      this.#api.heard(status.height);
    }
    if (message.error && message.id === null) {
      // A release before 0.3 could not read the request.
      for (const answer of this.#unanswered.values()) answer.settle(message);
      this.#connectAt = Date.now() + UNSUPPORTED_MS;
      this.#close();
    }
  }

  #keepOpen(): void {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.#close(), IDLE_MS);
  }

  #close(): void {
    if (!this.#link) return;
    const { socket } = this.#link;
    socket.onmessage = socket.onclose = socket.onerror = null;
    socket.close();
    this.#link = null;
    clearTimeout(this.#idle);
    for (const item of [...this.#unanswered.values(), ...this.#followed.values()])
      item.settle(null);
  }
}

function pending<T>(deadlineMs: number): Pending<T> {
  let settle: Pending<T>["settle"] = () => {};
  const value = new Promise<T | null>((resolve) => {
    settle = resolve;
  });
  const timer = setTimeout(settle, deadlineMs, null);
  return { value: value.finally(() => clearTimeout(timer)), settle };
}
