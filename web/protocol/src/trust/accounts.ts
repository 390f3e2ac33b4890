// An account's keys, balances and name, proven as in `client.envelopes.proofs`. A node shows the
// account's part of the state, its path to the state root, and the validators' signatures.

import { sha256 } from "@noble/hashes/sha2.js";
import type { Api } from "../api.ts";
import { concat, decode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import type { Network } from "../network.ts";
import { nullIfAbsent, Refused } from "../refused.ts";
import { checkSigned, SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { ValidatorSet } from "../validators/set.ts";
import type { NameView, SignedProofView } from "../views.ts";
import { newestProven, noteProven } from "./heights.ts";

const ARITY = 16;
const HASH_BYTES = 32;
const NONCE_WINDOW = 1_024; // lower nonces count as used
const UNPROVEN = "E458";

export interface ProvenKey {
  key: string;
  /** 0 if it was revoked. */
  scope: number;
  expiresMs: number;
  subaccount: number;
  broker: string;
  /** One above the highest nonce that is used. */
  nextNonce: number;
  /** Whether this nonce is used, or too low to be used any more. */
  hasUsed(nonce: number): boolean;
}

export interface ProvenAccount {
  /** That of the signed state. */
  height: number;
  /** Units by token, up to the last one that it holds. */
  free: bigint[];
  /** That of its last authorization; -1 before the first. */
  sequence: bigint;
  /** Also those that have ended. */
  keys: ProvenKey[];
  name: string;
}

type Count = number | bigint;
type KeyRecord = [Uint8Array, number, Count, Count, Count, Count, Uint8Array, number, Uint8Array];
type Content = [Uint8Array, Count, Uint8Array, number, Count[], Count[], Count, Count, KeyRecord[]];

/**
 * From the first node that proves it; null if a node says that it has had no deposit.
 * A node could replay a true proof of an earlier state, so none counts that is older than one
 * that was seen before. Throws E458.
 */
export async function provenAccount(
  api: Api,
  network: Network,
  address: string,
): Promise<ProvenAccount | null> {
  // The epoch comes first: with the keys of a past one, a thief could sign any height.
  const isOlder = (epoch: number, height: number, [first = 0, second = 0]: number[]) =>
    (epoch - first || height - second) < 0;
  for (let left = api.nodes.length - 1; ; left--) {
    const before = newestProven(network); // a later request may overtake this one
    const path = `/v1/accounts/${address}/signed-proof`;
    const view = await api.get<SignedProofView>(path, {}, SIGNED_MS_MAX).catch(nullIfAbsent);
    if (view === null) return null;
    const [node, validators] = [api.node, await Seals.of(api, network).validators()];
    try {
      const account = checkedAccount(view, address, validators, network.idBytes);
      if (isOlder(view.epoch, account.height, before)) throw new Error("it shows an old state");
      const position = [Math.min(view.epoch, validators.epoch), account.height] as const;
      if (!isOlder(...position, newestProven(network))) noteProven(network, ...position);
      return account;
    } catch (error) {
      api.demote(node);
      if (left > 0) continue;
      const message = `${node} does not prove the state of ${address}: ${(error as Error).message}`;
      throw new Refused(UNPROVEN, message, "use another node");
    }
  }
}

/** The address whose proof has this name; null if a node says that nobody has it. Throws E578. */
export async function accountWithName(api: Api, network: Network, name: string) {
  const found = await api.get<NameView>(`/v1/names/${name}`).catch(nullIfAbsent);
  if (!found) return null;
  if ((await provenAccount(api, network, found.account))?.name === name) return found.account;
  const next = "use another node, or ask the owner for the address";
  throw new Refused("E578", `your node does not prove who has the name ${name}`, next);
}

/** The account that a node shows. Throws if anything is not proven. */
export function checkedAccount(
  view: SignedProofView,
  address: string,
  validators: ValidatorSet,
  network: Uint8Array,
): ProvenAccount {
  const { content, index, path, accounts_root, height } = view.proof;
  const leaf = digest("outcry/account/1", network, unhex(content));
  if (rootAbove(leaf, index, path) !== hex(unhex(accounts_root))) {
    throw new Error("the account is not in that state");
  }
  checkSigned(view, validators, network);
  const parts = decode(unhex(content)) as Content;
  const [shown, , , , free, , sequences, , keys] = parts;
  if (hex(shown) !== address.toLowerCase()) throw new Error("it shows another account");
  const name: unknown = parts.at(-1);
  return {
    height,
    free: free.map(BigInt),
    sequence: BigInt(sequences) - 1n,
    keys: keys.map(readKey),
    name: typeof name === "string" ? name : "",
  };
}

/** The root to which a path of `primitives.merkle` leads; null if it is no path for `index`. */
export function rootAbove(leaf: Uint8Array, index: number, path: string[][]): string | null {
  let [node, rest] = [leaf, index];
  for (const [level, siblings] of path.entries()) {
    const row = siblings.map(unhex).toSpliced(rest % ARITY, 0, node);
    if (row.length !== ARITY || row.some((item) => item.length !== HASH_BYTES)) return null;
    node = sha256(concat([Uint8Array.of(level), ...row]));
    rest = Math.floor(rest / ARITY);
  }
  if (rest !== 0 || path.length === 0) return null;
  const domain = new TextEncoder().encode("outcry/merkle/1");
  return hex(sha256(concat([domain, Uint8Array.of(path.length), node])));
}

function readKey([key, scope, expiresMs, , , next, gaps, subaccount, broker]: KeyRecord) {
  const hasUsed = (nonce: number) => {
    const behind = Number(next) - 1 - nonce;
    const isGap = () => ((gaps.at(-1 - (behind >> 3)) ?? 0) >> (behind % 8)) & 1;
    return behind >= NONCE_WINDOW || (behind >= 0 && !isGap());
  };
  const grant = { scope, expiresMs: Number(expiresMs), subaccount, broker: hex(broker) };
  return { key: hex(key), ...grant, nextNonce: Number(next), hasUsed };
}
