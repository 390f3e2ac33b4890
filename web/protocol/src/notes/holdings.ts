// What a key holds on one network. It is stored, so a visit reads only the log's new entries.

import type { Api } from "../api.ts";
import { hex, unhex } from "../codec.ts";
import { EMPTY_LOG, fetchEntries, fromAnyNode, type SignedPool } from "../loans/fetching.ts";
import type { Network } from "../network.ts";
import { fromWord, namedKeys, provingKeys, type VerifyingKeys } from "../proving/index.ts";
import { Refused } from "../refused.ts";
import type { PoolView } from "../views.ts";
import { archive } from "./archive.ts";
import { derive, type SpendingKey } from "./keys.ts";
import { NO_SCAN, type Scan, scanned } from "./scanning.ts";
import { decrypt, encrypt, type Store } from "./storage.ts";
import { witness } from "./tree.ts";

/** Hears what goes on, how much of it is done, and how much there is or 0. */
export type OnStage = (
  stage: "fetching" | "scanning" | "keys" | "ageing" | "proving" | "relaying" | "confirming",
  done: number,
  total: number,
) => void;

export interface Proven {
  scan: Scan;
  signed: SignedPool;
  keys: VerifyingKeys;
}

export class Holdings {
  readonly api: Api;
  readonly network: Network;
  readonly key: SpendingKey;
  readonly store: Store;
  #proven: Proven | null = null;
  #provingKeys: Uint8Array | null = null;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(api: Api, network: Network, key: SpendingKey, store: Store) {
    this.api = api;
    this.network = network;
    this.key = key;
    this.store = store;
  }

  /** Read what a node has more. Throws E181 or E182, and then nothing has changed. */
  newest(onStage: OnStage = () => {}): Promise<Proven> {
    const done = this.#turn.then(() => fromAnyNode(this.api, () => this.#extend(onStage)));
    this.#turn = done.catch(() => {});
    return done;
  }

  /** The file of proving keys, without which no note can be spent. Throws E187. */
  async provingKeys(onStage: OnStage): Promise<Uint8Array> {
    const { keys } = this.#proven ?? (await this.newest(onStage));
    const onProgress = (done: number, total: number) => onStage("keys", done, total);
    this.#provingKeys ??= await provingKeys(this.api, keys, { onProgress });
    return this.#provingKeys;
  }

  /** The name and the secret of one of the key's records in the store. */
  record(purpose: string): { name: string; secret: Uint8Array } {
    const secret = derive(this.key.reading, purpose, this.network.idBytes);
    return { name: hex(derive(secret, "name")), secret };
  }

  async #extend(onStage: OnStage): Promise<Proven> {
    const { name, secret } = this.record("page/scan/1");
    this.#proven ??= decrypt<Proven>(secret, await this.store.get(name));
    const [before, view] = [this.#proven, await this.api.get<PoolView>("/v1/pool")];
    if (!view.keys) {
      throw new Refused("E181", "the network has no open pool of notes", "wait until it opens");
    }
    if (before && Number(view.entries) <= before.scan.entries) return before;
    const wires: Uint8Array[] = [];
    const signed = await fetchEntries(
      this.api,
      this.network,
      before?.signed ?? EMPTY_LOG,
      (wire) => wires.push(wire),
      (...counts) => onStage("fetching", ...counts),
    );
    const keys = namedKeys(unhex(view.keys.verifying), signed.keys);
    const scan = await scanned(this.key, before?.scan ?? NO_SCAN, wires, (...counts) =>
      onStage("scanning", ...counts),
    );
    if (witness(scan.tree).root !== fromWord(signed.root)) {
      throw new Error("the validators signed another tree");
    }
    this.#proven = { scan, signed, keys };
    await archive(this, scan.entries - wires.length, wires)
      .then(() => this.store.put(name, encrypt(secret, this.#proven)))
      .catch(() => {}); // then the next visit reads them again
    return this.#proven;
  }
}
