// What the pool's log says about positions, as far as validators have signed it.

import type { Api } from "../api.ts";
import type { Network } from "../network.ts";
import { type PositionEvent, readEntry } from "./entries.ts";
import { EMPTY_LOG, fetchEntries, fromAnyNode, type OnProgress, unknownEntry } from "./fetching.ts";

export class ProvenLog {
  /** What its entries say about anybody's positions, the oldest first. The rest is not kept. */
  readonly events: PositionEvent[] = [];
  readonly #api: Api;
  readonly #network: Network;
  #head = EMPTY_LOG;
  #leaves = 0;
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
    const done = this.#turn.then(() => fromAnyNode(this.#api, () => this.#extend(onProgress)));
    this.#turn = done.catch(() => {});
    return done;
  }

  async #extend(onProgress: OnProgress): Promise<void> {
    const { entries } = await this.#api.get<{ entries: number }>("/v1/pool");
    if (this.#head !== EMPTY_LOG && entries <= this.entries) return;
    const events: PositionEvent[] = [];
    let [leaves, isKnown] = [this.#leaves, true];
    const take = (wire: Uint8Array) => {
      const reading = readEntry(wire, leaves);
      isKnown &&= reading !== null;
      events.push(...(reading?.events ?? []));
      leaves += reading?.leaves ?? 0;
    };
    const head = await fetchEntries(this.#api, this.#network, this.#head, take, onProgress);
    if (!isKnown) throw unknownEntry();
    for (const event of events) this.events.push(event);
    this.#head = head;
    this.#leaves = leaves;
  }
}
