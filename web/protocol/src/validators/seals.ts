// To whom orders are sealed now: asked for once an epoch, and proven from the genesis.

import type { Api } from "../api.ts";
import { unhex } from "../codec.ts";
import type { Network } from "../network.ts";
import { Refused } from "../refused.ts";
import type { SealingView } from "../views.ts";
import { every } from "../waiting.ts";
import type { Group } from "./sealing.ts";
import { firstSet, groupOf, skipTo, type ValidatorSet } from "./set.ts";

const RENEWED_MS = 1_000; // after the epoch should have ended
const WARM_MS = 4_000; // so often the group and the height are looked after

const kept = new WeakMap<Network, Seals>();

/** The validators of `epoch`, or the present ones, as `ask` names them and `known` vouch for. */
export async function provenSet(
  ask: (epoch?: number) => Promise<SealingView>,
  known: ValidatorSet,
  network: Uint8Array,
  epoch?: number,
): Promise<{ set: ValidatorSet; leftMs: number }> {
  const fetched = await ask(epoch);
  const leftMs = Number(fetched.left_ms) || 0;
  if (fetched.epoch <= known.epoch) return { set: known, leftMs };
  const certificateOf = async (earlier: number) => unhex((await ask(earlier)).certificate);
  try {
    return { set: await skipTo(unhex(fetched.certificate), known, network, certificateOf), leftMs };
  } catch (error) {
    if (error instanceof Refused) throw error;
    const message = `the node does not prove who the validators are: ${(error as Error).message}`;
    throw new Refused("E492", message, "use another node, or try again in the next epoch");
  }
}

export class Seals {
  readonly #api: Api;
  readonly #network: Network;
  #known: ValidatorSet; // the newest that is proven: no node can bring an older one back
  #group: Group | null = null;
  #until = 0;
  #renewing: Promise<Group> | null = null;

  private constructor(api: Api, network: Network) {
    this.#api = api;
    this.#network = network;
    this.#known = firstSet(network.genesis);
  }

  /** Those of a network. They and the height are kept fresh, so that no order waits for either. */
  static of(api: Api, network: Network): Seals {
    const known = kept.get(network);
    if (known) return known;
    const seals = new Seals(api, network);
    kept.set(network, seals);
    const warm = () => Promise.allSettled([seals.group(), api.review()]);
    every(WARM_MS, warm);
    void warm();
    return seals;
  }

  /** null in a network without stakes, whose validators take no sealed envelopes. */
  async group(): Promise<Group | null> {
    if (!this.#network.genesis.exchange.staking) return null;
    const overdueMs = Date.now() - this.#until;
    if (this.#group && overdueMs < 0) return this.#group;
    this.#renewing ??= this.#renew().finally(() => {
      this.#renewing = null;
    });
    // What is sealed to the validators of the epoch before is still taken.
    const { epochMs, genesis } = this.#network; // a node's word can only shorten the wait
    if (!this.#group || overdueMs > Math.min(epochMs, genesis.epoch_ms) / 2) return this.#renewing;
    this.#renewing.catch(() => {});
    return this.#group;
  }

  /** The newest set that is proven. */
  async validators(): Promise<ValidatorSet> {
    await this.group();
    return this.#known;
  }

  /** A node has refused what was sealed to these. */
  forget(refused: Group | null): void {
    if (refused === this.#group) this.#group = null;
  }

  async #renew(): Promise<Group> {
    const api = this.#api;
    const ask = (epoch?: number) => api.get<SealingView>("/v1/sealing", { epoch });
    for (let left = api.nodes.length - 1; ; left--) {
      try {
        const { set, leftMs } = await provenSet(ask, this.#known, this.#network.idBytes);
        if (!this.#group || set !== this.#known) this.#group = groupOf(set);
        this.#known = set;
        this.#until = Date.now() + Math.min(leftMs, this.#network.genesis.epoch_ms) + RENEWED_MS;
        return this.#group;
      } catch (error) {
        if (left <= 0 || (error as Refused).code !== "E492") throw error;
        api.demote(api.node);
      }
    }
  }
}
