// A network's proving keys: fetched from a node and kept, as in `features.notes.client.keys`.
// A file is used only if its hash is the one that the validators have signed.

import { equalBytes } from "@noble/curves/utils.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { type IDBPDatabase, openDB } from "idb";
import type { Api } from "../api.ts";
import { concat, decode, hex } from "../codec.ts";
import { digest } from "../hashing.ts";
import { Refused } from "../refused.ts";
import { breathe } from "../waiting.ts";
import type { WorkOptions } from "./prover.ts";
import { readKey } from "./proving-key.ts";

const FILE_BYTES_MAX = 1 << 26; // longer: the next node is asked
const FETCH_DEADLINE_MS = 900_000; // for the file from one node; then the next is asked
const SILENCE_MS_MAX = 20_000; // if a node sends nothing for so long, the next is asked
const STRETCH_BYTES = 1 << 20; // are hashed at once; then other tasks have their turn
const STORE = "files";

/** The SHA-256 of the file with the `proving` keys, and the key that checks a `transaction`. */
export interface VerifyingKeys {
  ceremony: Uint8Array;
  proving: Uint8Array;
  transaction: Uint8Array;
}

/** Decode `keys.verifying` of /v1/pool. Throws unless they have the digest of a signed state. */
export function namedKeys(encoded: Uint8Array, signed: Uint8Array): VerifyingKeys {
  if (!equalBytes(digest("outcry/notes/keys/1", new Uint8Array(32), encoded), signed)) {
    throw new Error("the validators signed other keys");
  }
  const [ceremony, proving, transaction] = decode(encoded) as [Uint8Array, Uint8Array, Uint8Array];
  return { ceremony, proving, transaction };
}

/** The file of proving keys, from this browser or a node. Throws E187, E140, E141. */
export async function provingKeys(
  api: Pick<Api, "nodes">,
  expected: VerifyingKeys,
  options: WorkOptions = {},
): Promise<Uint8Array> {
  const name = hex(expected.proving);
  const kept = await withCache((cache) => cache.get(STORE, name));
  const isKept = kept instanceof Uint8Array && (await hashOf(kept)) === name;
  const file = isKept ? kept : await fromAnyNode(api.nodes, name, options);
  if (!equalBytes(readKey(file).verifying, expected.transaction)) {
    const message = "these proving keys have other verifying keys than the network";
    throw new Refused("E141", message, "report this to the network's operators");
  }
  if (!isKept) await withCache((cache) => cache.put(STORE, file, name));
  return file;
}

/** Use the browser's storage. If there is none, or it is full, keys are fetched each time. */
async function withCache(use: (cache: IDBPDatabase) => Promise<unknown>): Promise<unknown> {
  try {
    const upgrade = (cache: IDBPDatabase) => cache.createObjectStore(STORE);
    const cache = await openDB("outcry.proving-keys", 1, { upgrade });
    return await use(cache).finally(() => cache.close());
  } catch {
    return undefined;
  }
}

async function fromAnyNode(nodes: readonly string[], hash: string, options: WorkOptions) {
  let reason = "";
  for (const node of nodes) {
    try {
      const file = await download(`${node}/v1/pool/keys`, options);
      if ((await hashOf(file)) === hash) return file;
      reason = `${node} sent other keys than the validators signed`;
    } catch (error) {
      options.signal?.throwIfAborted();
      reason = `${node}: ${(error as Error).message}`;
    }
  }
  const message = `no node gave this network's proving keys (${reason})`;
  throw new Refused("E187", message, "try again later, or add another node");
}

async function download(url: string, options: WorkOptions): Promise<Uint8Array> {
  const request = new AbortController();
  const limit = (ms: number) => setTimeout(() => request.abort(new Error("too slow")), ms);
  const signal = AbortSignal.any([request.signal, options.signal ?? request.signal]);
  const deadline = limit(FETCH_DEADLINE_MS);
  let silence = limit(SILENCE_MS_MAX);
  try {
    const response = await fetch(url, { signal, redirect: "error", credentials: "omit" });
    if (!response.ok || !response.body) throw new Error(`status ${response.status}`);
    const [reader, chunks] = [response.body.getReader(), [] as Uint8Array[]];
    for (let size = 0; size <= FILE_BYTES_MAX; ) {
      options.onProgress?.(size, Number(response.headers.get("content-length")) || 0);
      const { done, value } = await reader.read();
      if (done) return concat(chunks);
      clearTimeout(silence);
      silence = limit(SILENCE_MS_MAX);
      chunks.push(value);
      size += value.length;
    }
    throw new Error(`more than ${FILE_BYTES_MAX >> 20} MiB`);
  } finally {
    clearTimeout(deadline);
    clearTimeout(silence);
    request.abort();
  }
}

/** SHA-256 without `crypto.subtle`, which a page on plain HTTP does not have. */
async function hashOf(file: Uint8Array): Promise<string> {
  const state = sha256.create();
  for (let at = 0; at < file.length; at += STRETCH_BYTES) {
    state.update(file.subarray(at, at + STRETCH_BYTES));
    await breathe();
  }
  return hex(state.digest());
}
