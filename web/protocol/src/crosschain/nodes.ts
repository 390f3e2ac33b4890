// What one swap asks of the nodes: to relay its request, and to prove its lock.

import type { Api } from "../api.ts";
import type { Network } from "../network.ts";
import { isRefused, misbehaved } from "../refused.ts";
import { SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { LockLookup, LockProofView } from "../views.ts";
import { pendingLocks } from "./pending.ts";
import { type ProvenLock, refusalReason, verifiedLock } from "./proofs.ts";
import type { KeyShare } from "./shares.ts";

const PROOF_KEPT_MS = 10_000; // then it is asked for again, even if the node tells of no change
const STATE_AGE_MS_MAX = 60_000; // after an older state, the next node is asked
const RELAY_PAUSE_MS = 3_000; // before the next node gets the request
const UNKNOWN_LOCK = "E031";

/** A proven lock of this age; or no lock, and perhaps the reason of the solver's refusal. */
export type Sighting = (ProvenLock & { ageMs: number }) | { lock: null; refusal: string };

export class SwapNodes {
  readonly #api: Api;
  readonly #network: Network;
  readonly #share: KeyShare;
  #kept: { record: string; atMs: number; proven: ProvenLock } | null = null;
  #relayed = { count: 0, atMs: 0 };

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

  /** Throws E443 for a false proof, or a lock that is hidden; the next call asks another node. */
  async look(): Promise<Sighting> {
    const [api, { lockId, terms }] = [this.#api, this.#share];
    const told = await api.get<LockLookup>(`/v1/crosschain/locks/${lockId}`);
    const isRecent = this.#kept && Date.now() - this.#kept.atMs < PROOF_KEPT_MS;
    if (!isRecent || this.#kept?.record !== told.lock?.record) {
      this.#kept = told.lock && (await this.#prove(told));
    }
    if (this.#kept) {
      const { proven, atMs } = this.#kept;
      const ageMs = Date.now() - Math.min(proven.timeMs, atMs);
      if (ageMs > STATE_AGE_MS_MAX) this.changeNode();
      return { ...proven, ageMs };
    }
    const others = Date.now() > terms.expiresMs ? await pendingLocks(api, terms.trader) : [];
    if (others.some(({ lock }) => lock.id === lockId)) this.#blame("no proof of a lock");
    const refusal = told.refusal && refusalReason(told.refusal, this.#share, this.#network.idBytes);
    return { lock: null, refusal: refusal ?? "" };
  }

  changeNode(): void {
    this.#api.demote(this.#api.node);
  }

  async #prove({ clock }: LockLookup) {
    const [api, network, atMs] = [this.#api, this.#network, Date.now()];
    const path = `/v1/crosschain/locks/${this.#share.lockId}/signed-proof`;
    try {
      const view = await api.get<LockProofView>(path, { since_ms: clock.time_ms }, SIGNED_MS_MAX);
      const proven = verifiedLock(view, await Seals.of(api, network).validators(), network.idBytes);
      if (!this.#share.isOf(proven.lock)) throw new Error("it is another swap's");
      return { record: view.record, atMs, proven };
    } catch (error) {
      if (isRefused(error, UNKNOWN_LOCK)) return null; // only the node's index still has it
      return this.#blame(`no valid proof of a lock (${(error as Error).message})`);
    }
  }

  #blame(what: string): never {
    this.changeNode();
    throw misbehaved(this.#api.node, what);
  }
}
