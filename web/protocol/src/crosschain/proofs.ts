// Checks what a node says of a swap: a lock or its absence in a signed state, and a solver's refusal.

import { decode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import { unpack } from "../loans/entries.ts";
import { checkSigned } from "../signed.ts";
import { rootAbove } from "../trust/accounts.ts";
import type { ValidatorSet } from "../validators/set.ts";
import type { LockProofView } from "../views.ts";
import { type Lock, readLock } from "./locks.ts";
import { type KeyShare, signerOf } from "./shares.ts";

const COUNTER = "locks";
const TREES = {
  lock: { tag: "outcry/crosschain/leaf/1", rootAt: 1 },
  gap: { tag: "outcry/crosschain/gap/1", rootAt: 4 },
} as const;
const utf8 = new TextEncoder();

/** A lock at `clockMs` of the locks' clock, and block time `timeMs`. */
export interface ProvenLock {
  lock: Lock;
  clockMs: number;
  timeMs: number;
}

/** The lock of a proof. Throws unless these validators have signed it. */
export function verifiedLock(
  view: LockProofView,
  validators: ValidatorSet,
  network: Uint8Array,
): ProvenLock {
  const times = checkRecord("lock", view, validators, network);
  return { lock: readLock(unhex(view.record)), ...times };
}

/** The block time of a state without this lock. Throws unless these validators have signed it. */
export function verifiedAbsence(
  view: LockProofView,
  lockId: string,
  validators: ValidatorSet,
  network: Uint8Array,
): number {
  const { timeMs } = checkRecord("gap", view, validators, network);
  const [low, high] = decode(unhex(view.record)) as [Uint8Array, Uint8Array];
  if (lockId <= hex(low) || hex(high) <= lockId) throw new Error("it does not exclude this lock");
  return timeMs;
}

/** The reason in a refusal; empty unless the swap's solver has signed it. */
export function refusalReason(wire: string, { lockId, terms }: KeyShare, network: Uint8Array) {
  const [, , reason, signature] = decode(unhex(wire)) as [string, Uint8Array, string, Uint8Array];
  const signed = digest("outcry/crosschain/refusal/1", network, unhex(lockId), utf8.encode(reason));
  return signerOf(signed, signature) === terms.solver ? reason : "";
}

/** The times of a signed state. Throws unless its tree of locks, or of gaps, has the record. */
function checkRecord(
  kind: keyof typeof TREES,
  { state, record, index, path }: LockProofView,
  validators: ValidatorSet,
  network: Uint8Array,
) {
  checkSigned(state, validators, network);
  const counters = unpack(unhex(state.proof.counters)) as unknown[];
  const found = counters.find((item) => Array.isArray(item) && item[0] === COUNTER) ?? [];
  const counter = found as [string?, Uint8Array?, bigint?, bigint?, Uint8Array?];
  const root = counter[TREES[kind].rootAt];
  const leaf = digest(TREES[kind].tag, network, unhex(record));
  if (!root || rootAbove(leaf, Number(index), path) !== hex(root)) {
    throw new Error(`the ${kind} is not in the signed state`);
  }
  const [, , clockMs, timeMs] = counter;
  return { clockMs: Number(clockMs), timeMs: Number(timeMs) };
}
