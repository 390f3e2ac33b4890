// Checks what a node says of a swap: a lock in a signed state, and a solver's refusal.

import { sha256 } from "@noble/hashes/sha2.js";
import { concat, decode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import { unpack } from "../loans/entries.ts";
import { checkSigned } from "../signed.ts";
import type { ValidatorSet } from "../validators/set.ts";
import type { LockProofView } from "../views.ts";
import { type Lock, readLock } from "./locks.ts";
import { type KeyShare, signerOf } from "./shares.ts";

const COUNTER = "locks";
const ARITY = 16;
const utf8 = new TextEncoder();

/** A lock at `clockMs` of the locks' clock, and block time `timeMs`. */
export interface ProvenLock {
  lock: Lock;
  clockMs: number;
  timeMs: number;
}

/** The lock of a proof. Throws unless these validators have signed it. */
export function verifiedLock(
  { state, record, index, path }: LockProofView,
  validators: ValidatorSet,
  network: Uint8Array,
): ProvenLock {
  checkSigned(state, validators, network);
  const counters = unpack(unhex(state.proof.counters)) as unknown[];
  const found = counters.find((item) => Array.isArray(item) && item[0] === COUNTER) ?? [];
  const [, root, clockMs, timeMs] = found as [string?, Uint8Array?, bigint?, bigint?];
  const leaf = digest("outcry/crosschain/leaf/1", network, unhex(record));
  if (!root || hex(merkleRoot(leaf, Number(index), path)) !== hex(root)) {
    throw new Error("the lock is not in the signed state");
  }
  return { lock: readLock(unhex(record)), clockMs: Number(clockMs), timeMs: Number(timeMs) };
}

/** The reason in a refusal; empty unless the swap's solver has signed it. */
export function refusalReason(wire: string, { lockId, terms }: KeyShare, network: Uint8Array) {
  const [, , reason, signature] = decode(unhex(wire)) as [string, Uint8Array, string, Uint8Array];
  const signed = digest("outcry/crosschain/refusal/1", network, unhex(lockId), utf8.encode(reason));
  return signerOf(signed, signature) === terms.solver ? reason : "";
}

/** The root above a leaf, as in `primitives.merkle`. */
function merkleRoot(leaf: Uint8Array, index: number, path: readonly string[][]): Uint8Array {
  let node = leaf;
  for (const [level, siblings] of path.entries()) {
    const row = siblings.map(unhex).toSpliced(Math.floor(index / ARITY ** level) % ARITY, 0, node);
    if (row.some(({ length }) => length !== leaf.length)) throw new Error("the path is malformed");
    node = sha256(concat([Uint8Array.of(level), ...row]));
  }
  return sha256(concat([utf8.encode("outcry/merkle/1"), Uint8Array.of(path.length), node]));
}
