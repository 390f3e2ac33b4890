// Getting signed bytes to the network, and finding out what became of them. Nothing is signed here:
// the same bytes are executed once, however many nodes get them.

import type { Api } from "./api.ts";
import { hex } from "./codec.ts";
import { envelopeId } from "./envelope.ts";
import type { Pipeline } from "./joining/pipeline.ts";
import { checkedReceipt, type Receipt } from "./receipts.ts";
import { Refused } from "./refused.ts";
import type { EnvelopeView } from "./views.ts";
import { pause } from "./waiting.ts";

const SUBMIT = "/v1/envelopes";
const DOUBT_MS_MAX = 10_000; // for so long bytes without an answer are sent again; then E446
const DOUBT_PAUSE_MS = 500;
const OUTCOME_MS_MAX = 30_000; // then E447
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 500;
const SPREAD_MS = 4_000; // without an outcome, all nodes get the bytes: one may have lost them
const KEPT_MAX = 256; // wires that can be spread; older ones are forgotten
const WITNESSES_MAX = 3; // further nodes that are asked, or given the bytes
const ENDED = ["executed", "committed", "final", "rejected"];
const LOOK_FIRST = "look at your orders and balances before you send it again";

interface Sent {
  /** The bytes, in hex. */
  envelope: string;
  /** The ids of refused envelopes whose place it takes. */
  earlier: readonly string[];
}

export class Courier {
  readonly #api: Api;
  readonly #network: Uint8Array;
  readonly #kept = new Map<string, Sent>();
  readonly #asking = new Map<string, Promise<EnvelopeView | null>>();
  /** Tried before HTTP, if there is one. */
  pipeline: Pipeline | null = null;

  constructor(api: Api, network: Uint8Array) {
    this.#api = api;
    this.#network = network;
  }

  idOf(wire: Uint8Array): string {
    return hex(envelopeId(wire, this.#network));
  }

  /** Throws a node's refusal, or E446 or E445 with `isInDoubt`. */
  async deliver(wire: Uint8Array, earlier: readonly string[] = []): Promise<Receipt> {
    const id = this.idOf(wire);
    const body = { envelope: hex(wire) };
    this.#keep(id, { ...body, earlier });
    const streamed = await this.pipeline?.submit(wire, id);
    // Set by the first attempt that may have arrived.
    let until = streamed?.isInDoubt ? Date.now() + DOUBT_MS_MAX : null;
    for (;;) {
      let response: unknown;
      try {
        response = streamed?.receipt ?? (await this.#api.post(SUBMIT, body));
      } catch (error) {
        if (!(error instanceof Refused) || (until === null && !error.isInDoubt)) throw error;
        until ??= Date.now() + DOUBT_MS_MAX;
        // A refusal may be the echo of that attempt: the nonce is used, by these very bytes.
        if (await this.#status(id)) return { envelope: id, signature: null };
        const message = `it was sent without a confirmation, and may be executed (${error.message})`;
        if (Date.now() > until) throw inDoubt("E446", message, id);
        await pause(DOUBT_PAUSE_MS);
        continue;
      }
      const receipt = checkedReceipt(response, id, this.#network);
      if (receipt) return receipt;
      throw inDoubt("E445", "the node's receipt is not signed for this envelope", id);
    }
  }

  /** The receipt of another node for bytes that one has refused, perhaps only in words. */
  async appeal(wire: Uint8Array): Promise<Receipt | null> {
    const request = { path: SUBMIT, body: { envelope: hex(wire) } };
    const id = this.idOf(wire);
    const views = await this.#askOthers(request);
    return views.map((item) => checkedReceipt(item, id, this.#network)).find(Boolean) ?? null;
  }

  /** The first of these envelopes that waits or was executed, by the word of any node. */
  async survivor(ids: readonly string[]): Promise<string | null> {
    for (const id of ids) {
      const others = this.#askOthers<EnvelopeView>({ path: `${SUBMIT}/${id}` });
      const views = [await this.#status(id), ...(await others)];
      if (views.some((status) => status && status.state !== "rejected")) return id;
    }
    return null;
  }

  async outcome(id: string, deadlineMs = OUTCOME_MS_MAX): Promise<EnvelopeView> {
    const until = Date.now() + deadlineMs;
    let spreadAt = Date.now() + SPREAD_MS;
    const pushed = await this.pipeline?.outcome(id, deadlineMs);
    if (pushed?.state === "executed") return pushed;
    for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(1.25 * pauseMs, POLL_MS_MAX)) {
      await pause(pauseMs);
      const status = await this.#sharedStatus(id);
      if (!status || status.state === "rejected") {
        // One that a node had refused may have taken the nonce after all.
        const survivor = await this.survivor(this.#kept.get(id)?.earlier ?? []);
        if (survivor) return this.outcome(survivor, until - Date.now());
      }
      if (status && ENDED.includes(status.state)) return status;
      if (Date.now() > until) throw inDoubt("E447", "it is not executed yet, but may still be", id);
      if (Date.now() < spreadAt) continue;
      spreadAt = Date.now() + SPREAD_MS;
      const envelope = this.#kept.get(id)?.envelope;
      if (!envelope) continue;
      const request = { path: SUBMIT, body: { envelope } };
      void Promise.allSettled([this.#api.ask(this.#api.node, request), this.#askOthers(request)]);
    }
  }

  /** Joined calls ask about the same envelope: one request serves them all. */
  #sharedStatus(id: string): Promise<EnvelopeView | null> {
    const asking = this.#asking.get(id) ?? this.#status(id).finally(() => this.#asking.delete(id));
    this.#asking.set(id, asking);
    return asking;
  }

  /** Whatever is wrong with the question says nothing about the envelope. */
  #status(id: string): Promise<EnvelopeView | null> {
    return this.#api.get<EnvelopeView>(`${SUBMIT}/${id}`).catch(() => null);
  }

  async #askOthers<T>(request: { path: string; body?: object }): Promise<T[]> {
    const api = this.#api;
    const others = api.nodes.filter((node) => node !== api.node).slice(0, WITNESSES_MAX);
    const results = await Promise.allSettled(others.map((node) => api.ask<T>(node, request)));
    return results.flatMap((item) => (item.status === "fulfilled" ? [item.value] : []));
  }

  #keep(id: string, sent: Sent): void {
    this.#kept.set(id, sent);
    const [oldest = ""] = this.#kept.keys();
    if (this.#kept.size > KEPT_MAX) this.#kept.delete(oldest);
  }
}

export function inDoubt(code: string, message: string, envelope: string, next = LOOK_FIRST) {
  return Object.assign(new Refused(code, message, next), { isInDoubt: true, envelope });
}
