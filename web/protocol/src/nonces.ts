// Which nonce to sign with, when several tabs or programs have one key.
//
// The exchange takes each nonce once, in any order within a window of 1,024. Tabs share a locked
// counter. A browser passes its changes on with a delay, and programs share none, so each also keeps
// to a lane of its own, drawn by chance: two that count from the same number still differ.

import type { Records } from "./trust/records.ts";

const LANES = 16;
const FENCE_AHEAD = 10_000; // a program that is gone may have signed as many
const AHEAD_MAX = 500_000; // a shared counter further ahead of the exchange's is nonsense

export class Nonces {
  readonly #name: string;
  readonly #records: Records;
  #lane = drawLane();
  #counted: number | null = null;
  #next = 0;

  constructor(name: string, records: Records) {
    this.#name = `nonce.${name}`;
    this.#records = records;
  }

  get isKnown(): boolean {
    return this.#counted !== null;
  }

  /** The exchange has used nothing from `counted` on. */
  learn(counted: number): void {
    this.#counted = counted;
    this.#next = this.#next - counted > AHEAD_MAX ? counted : Math.max(this.#next, counted);
  }

  take(): Promise<number> {
    return this.#records.locked(this.#name, () => this.#take());
  }

  /** One above all that may be on their way. */
  takeFence(): Promise<number> {
    return this.#records.locked(this.#name, () => {
      this.#next = this.#take() + FENCE_AHEAD;
      return this.#take();
    });
  }

  /** Whether a fence, of whichever tab or program, has overtaken `nonce`. */
  isFenced(nonce: number): boolean {
    return Math.max(this.#next, this.#read()) - nonce > FENCE_AHEAD / 2;
  }

  /** Another one has used a nonce of ours. */
  changeLane(): void {
    this.#lane = drawLane();
  }

  #take(): number {
    const lowest = Math.max(this.#next, this.#read());
    const nonce = lowest + ((this.#lane - (lowest % LANES) + LANES) % LANES);
    this.#next = nonce + 1;
    this.#records.put(this.#name, this.#next);
    return nonce;
  }

  #read(): number {
    const value = this.#records.get(this.#name, 0);
    return Number.isSafeInteger(value) && value - (this.#counted ?? 0) <= AHEAD_MAX ? value : 0;
  }
}

function drawLane(): number {
  return Math.floor(Math.random() * LANES);
}
