// The pool's log, as far as validators have signed it: `features.notes.client.log`.
//
// A node can keep the newest entries back; it cannot add, drop or change one. It is asked for all of
// them, in order, and no key is used meanwhile: so it does not learn which ones matter to the asker.

import { sha256 } from "@noble/hashes/sha2.js";
import type { Api } from "../api.ts";
import { concat, hex, unhex } from "../codec.ts";
import type { Network } from "../network.ts";
import { Refused } from "../refused.ts";
import { checkSigned, SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { SignedProofView } from "../views.ts";
import { breathe } from "../waiting.ts";
import { type PositionEvent, readEntry, unpack } from "./entries.ts";

const PAGE_ENTRIES = 2_000; // in one request
const ENTRY_BYTES_MAX = 1_536; // longer: the node is not believed
const STRETCH_ENTRIES = 250; // are read at once; then other tasks have their turn
const COUNTER = "notes";

type OnProgress = (done: number, total: number) => void;

/** The log after so many `entries`, which have made so many `leaves`, and its `running` hash. */
interface Head {
  entries: number;
  leaves: number;
  running: Uint8Array;
}

export class ProvenLog {
  /** What its entries say about anybody's positions, the oldest first. The rest is not kept. */
  readonly events: PositionEvent[] = [];
  readonly #api: Api;
  readonly #network: Network;
  #head: Head = { entries: 0, leaves: 0, running: new Uint8Array(32) };
  #isProven = false;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(api: Api, network: Network) {
    this.#api = api;
    this.#network = network;
  }

  get entries(): number {
    return this.#head.entries;
  }

  /** Get what a node has more. Throws E182 if none proves it, and then nothing has changed. */
  catchUp(onProgress: OnProgress = () => {}): Promise<void> {
    const done = this.#turn.then(() => this.#fromAnyNode(onProgress));
    this.#turn = done.catch(() => {});
    return done;
  }

  async #fromAnyNode(onProgress: OnProgress): Promise<void> {
    const api = this.#api;
    for (let left = api.nodes.length - 1; ; left--) {
      try {
        const { entries } = await api.get<{ entries: number }>("/v1/pool");
        if (!this.#isProven || entries > this.entries) await this.#extend(onProgress);
        return;
      } catch (error) {
        if (error instanceof Refused) throw error;
        const message = `${api.node} does not prove the pool's log: ${(error as Error).message}`;
        api.demote(api.node);
        if (left <= 0) throw new Refused("E182", message, "use another node");
      }
    }
  }

  /** Up to the next state that validators sign. */
  async #extend(onProgress: OnProgress): Promise<void> {
    const signed = await this.#signed();
    if (signed.entries < this.entries) throw new Error("it shows an older state than before");
    const [head, events] = [{ ...this.#head }, [] as PositionEvent[]];
    let isKnown = true;
    while (head.entries < signed.entries) {
      onProgress(head.entries, signed.entries);
      for (const wire of await this.#page(head.entries, signed.entries)) {
        const reading = readEntry(wire, head.leaves);
        isKnown &&= reading !== null;
        events.push(...(reading?.events ?? []));
        head.leaves += reading?.leaves ?? 0;
        head.running = sha256(concat([head.running, wire]));
        if (++head.entries % STRETCH_ENTRIES === 0) await breathe();
      }
    }
    if (hex(head.running) !== signed.running)
      throw new Error("the validators signed other entries");
    if (!isKnown) {
      throw new Refused("E182", "the pool's log has a new kind of entry", "use a newer release");
    }
    for (const event of events) this.events.push(event);
    this.#head = head;
    this.#isProven = true;
  }

  async #signed(): Promise<{ entries: number; running: string }> {
    const [api, network] = [this.#api, this.#network];
    const account = network.genesis.exchange.fee_account; // is always there
    const path = `/v1/accounts/${account}/signed-proof`;
    const view = await api.get<SignedProofView>(path, {}, SIGNED_MS_MAX);
    checkSigned(view, await Seals.of(api, network).validators(), network.idBytes);
    const counters = unpack(unhex(view.proof.counters)) as unknown[];
    const found = counters.find((item) => Array.isArray(item) && item[0] === COUNTER);
    if (!found) throw new Error("the signed state has no pool");
    const [, entries, running] = found as [string, number, Uint8Array];
    return { entries: Number(entries), running: hex(running) };
  }

  async #page(from: number, end: number): Promise<Uint8Array[]> {
    const answer = await this.#api.bytes("/v1/pool/entries", { from, limit: PAGE_ENTRIES });
    const wanted = Math.min(end - from, PAGE_ENTRIES);
    const page = (unpack(answer) as { entries: Uint8Array[] }).entries.slice(0, wanted);
    if (page.length < wanted || page.some((wire) => wire.length > ENTRY_BYTES_MAX)) {
      throw new Error("it lacks entries that the validators signed");
    }
    return page;
  }
}
