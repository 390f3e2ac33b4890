// Fetches the pool's log as far as validators have signed it: `features.notes.client.log`.
//
// A node can keep the newest entries back; it cannot add, drop or change one. It is asked for all of
// them, in order, and no key is used meanwhile: so it does not learn which ones matter to the asker.

import { sha256 } from "@noble/hashes/sha2.js";
import type { Api } from "../api.ts";
import { concat, hex } from "../codec.ts";
import type { Network } from "../network.ts";
import { Refused } from "../refused.ts";
import { signedCounter } from "../validators/counters.ts";
import { breathe } from "../waiting.ts";
import { unpack } from "./entries.ts";

const PAGE_ENTRIES = 2_000; // in one request
const ENTRY_BYTES_MAX = 1_536; // longer: the node is not believed
const STRETCH_ENTRIES = 250; // are read at once; then other tasks have their turn
const COUNTER = "notes";

export type OnProgress = (done: number, total: number) => void;

/** The `running` hash of the log's first `entries`. */
export interface Head {
  entries: number;
  running: Uint8Array;
}

/** With the tree's `root`, the digest of the verifying `keys`, and the network's `fees` by token. */
export interface SignedPool extends Head {
  root: Uint8Array;
  keys: Uint8Array;
  fees: bigint[];
}

type Counters = [string, number, Uint8Array, Uint8Array, unknown, Uint8Array, number[]];

export const EMPTY_LOG: Head = { entries: 0, running: new Uint8Array(32) };

export function unknownEntry(): Refused {
  return new Refused("E182", "the pool's log has a new kind of entry", "use a newer release");
}

/** Repeat `work` with the next node while it throws plain errors; after the last one throw E182. */
export async function fromAnyNode<T>(api: Api, work: () => Promise<T>): Promise<T> {
  for (let left = api.nodes.length - 1; ; left--) {
    try {
      return await work();
    } catch (error) {
      if (error instanceof Refused) throw error;
      const message = `${api.node} does not prove the pool's log: ${(error as Error).message}`;
      api.demote(api.node);
      if (left <= 0) throw new Refused("E182", message, "use another node");
    }
  }
}

/** Pass each entry up to the next signed state to `take`. None is proven until this returns. */
export async function fetchEntries(
  api: Api,
  network: Network,
  { entries, running }: Head,
  take: (wire: Uint8Array) => void,
  onProgress: OnProgress,
): Promise<SignedPool> {
  const signed = await signedPool(api, network);
  if (signed.entries < entries) throw new Error("it shows an older state than before");
  while (entries < signed.entries) {
    onProgress(entries, signed.entries);
    for (const wire of await page(api, entries, signed.entries)) {
      take(wire);
      running = sha256(concat([running, wire]));
      if (++entries % STRETCH_ENTRIES === 0) await breathe();
    }
  }
  if (hex(running) !== hex(signed.running)) throw new Error("the validators signed other entries");
  return signed;
}

async function signedPool(api: Api, network: Network): Promise<SignedPool> {
  const found = await signedCounter(api, network, COUNTER);
  if (!found) throw new Error("the signed state has no pool");
  const [, entries, running, root, , keys, fees] = found as Counters;
  return { entries: Number(entries), running, root, keys, fees: fees.map(BigInt) };
}

async function page(api: Api, from: number, end: number): Promise<Uint8Array[]> {
  const answer = await api.bytes("/v1/pool/entries", { from, limit: PAGE_ENTRIES });
  const wanted = Math.min(end - from, PAGE_ENTRIES);
  const wires = (unpack(answer) as { entries: Uint8Array[] }).entries.slice(0, wanted);
  if (wires.length < wanted || wires.some((wire) => wire.length > ENTRY_BYTES_MAX)) {
    throw new Error("it lacks entries that the validators signed");
  }
  return wires;
}
