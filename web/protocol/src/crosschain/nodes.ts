// What one swap asks of the nodes: to relay its request, and to prove its lock or its absence.

import type { Api } from "../api.ts";
import type { Network } from "../network.ts";
import { isRefused, misbehaved, Refused } from "../refused.ts";
import { SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { LockLookup, LockProofView } from "../views.ts";
import { type ProvenLock, refusalReason, verifiedAbsence, verifiedLock } from "./proofs.ts";
import type { KeyShare } from "./shares.ts";

const PROOF_KEPT_MS = 10_000; // then it is asked for again, even if the node tells of no change
const STATE_AGE_MS_MAX = 60_000; // after an older state, the next node is asked
const RELAY_PAUSE_MS = 3_000; // before the next node gets the request
const SIGNED_EVERY_MS = 1_000; // a node rounds `since_ms` down to this
const UNKNOWN_LOCK = "E031";

/** It `isGone` if a signed state lacks it after its terms have expired. `refusal` is the solver's. */
export interface NoLock {
  lock: null;
  isGone: boolean;
  refusal: string;
}

/** The newest proven state of a lock with its age, or no lock. */
export type Sighting = (ProvenLock & { ageMs: number }) | NoLock;

export class SwapNodes {
  readonly #api: Api;
  readonly #network: Network;
  readonly #share: KeyShare;
  #kept: { record: string; atMs: number; proven: ProvenLock } | null = null;
  #relayed = { count: 0, atMs: 0 };
  /** The most that a signed block time has been ahead of `performance.now()`. */
  #offsetMs = -Infinity;

  constructor(api: Api, network: Network, share: KeyShare) {
    this.#api = api;
    this.#network = network;
    this.#share = share;
  }

  /** Give the request to one node after the other. */
  async relay(message: string): Promise<void> {
    const [api, { count, atMs }] = [this.#api, this.#relayed];
    if (Date.now() < atMs + RELAY_PAUSE_MS) return;
    this.#relayed = { count: count + 1, atMs: Date.now() };
    const node = api.nodes[(api.nodes.indexOf(api.node) + count) % api.nodes.length] ?? api.node;
    await api.ask(node, { path: "/v1/crosschain/relay", body: { message } });
  }

  /** Throws E443 for a false proof or a hidden lock. After any error, another node is asked. */
  async look(): Promise<Sighting> {
    try {
      return await this.#look();
    } catch (error) {
      this.changeNode();
      if (error instanceof Refused) throw error;
      throw misbehaved(this.#api.node, `no valid proof of a lock (${(error as Error).message})`);
    }
  }

  changeNode(): void {
    this.#api.demote(this.#api.node);
  }

  async #look(): Promise<Sighting> {
    const told = await this.#api.get<LockLookup>(`/v1/crosschain/locks/${this.#share.lockId}`);
    const proven = told.lock && (await this.#prove(told));
    if (proven) {
      const ageMs = this.#nowMs() - proven.timeMs;
      if (ageMs > STATE_AGE_MS_MAX) this.changeNode();
      return { ...proven, ageMs };
    }
    const refusal = told.refusal && refusalReason(told.refusal, this.#share, this.#network.idBytes);
    return { lock: null, isGone: await this.#isGone(told), refusal: refusal ?? "" };
  }

  /** The machine's time, unless signed states have shown that it is later. */
  #nowMs(): number {
    return Math.max(Date.now(), performance.now() + this.#offsetMs);
  }

  async #prove({ lock, clock }: LockLookup): Promise<ProvenLock | null> {
    const [kept, atMs] = [this.#kept, Date.now()];
    const isRecent = kept && Math.abs(atMs - kept.atMs) < PROOF_KEPT_MS;
    if (isRecent && kept.record === lock?.record) return kept.proven;
    const view = await this.#proof("signed-proof", Number(clock.time_ms)).catch((error) => {
      if (!isRefused(error, UNKNOWN_LOCK)) throw error;
    });
    if (!view) return null; // only the node's index still has it
    const proven = verifiedLock(view, await this.#validators(), this.#network.idBytes);
    if (!this.#share.isOf(proven.lock)) throw new Error("it is another swap's");
    if (this.#kept && proven.timeMs < this.#kept.proven.timeMs) return this.#kept.proven;
    this.#kept = { record: view.record, atMs, proven };
    this.#offsetMs = Math.max(this.#offsetMs, proven.timeMs - performance.now());
    return proven;
  }

  async #isGone({ clock }: LockLookup): Promise<boolean> {
    const { lockId, terms } = this.#share;
    if (Math.max(this.#nowMs(), Number(clock.time_ms)) <= terms.expiresMs) return false;
    const view = await this.#proof("absence-proof", terms.expiresMs + SIGNED_EVERY_MS);
    const timeMs = verifiedAbsence(view, lockId, await this.#validators(), this.#network.idBytes);
    if (timeMs > terms.expiresMs) return true;
    if (this.#nowMs() > terms.expiresMs + STATE_AGE_MS_MAX) throw new Error("its state is old");
    return false;
  }

  #proof(kind: "signed-proof" | "absence-proof", sinceMs: number): Promise<LockProofView> {
    const path = `/v1/crosschain/locks/${this.#share.lockId}/${kind}`;
    return this.#api.get(path, { since_ms: sinceMs }, SIGNED_MS_MAX);
  }

  #validators() {
    return Seals.of(this.#api, this.#network).validators();
  }
}
