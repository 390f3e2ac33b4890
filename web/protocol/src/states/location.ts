// Which state a network's validators operate, by their signatures.

import { keccak_256 } from "@noble/hashes/sha3.js";
import type { Hex } from "ox/Hex";
import type { Api } from "../api.ts";
import { concat, hex, unhex } from "../codec.ts";
import { unpack } from "../loans/entries.ts";
import type { Network } from "../network.ts";
import { fromWord, reduced, toWord } from "../proving/scalars.ts";
import { misbehaved } from "../refused.ts";
import { checkSigned, SIGNED_MS_MAX } from "../signed.ts";
import { Seals } from "../validators/seals.ts";
import type { SignedProofView } from "../views.ts";

const COUNTER = "outcry/proven/1";

/** State number `state` of the contracts `States` at `contract`, and `Blocks` at `blocks`. */
export interface StateLocation {
  contract: Hex;
  blocks: Hex;
  state: bigint;
}

/** The location in the newest signed state root. Throws E443 if the node does not prove one. */
export async function signedLocation(api: Api, network: Network): Promise<StateLocation> {
  const path = `/v1/accounts/${network.genesis.exchange.fee_account}/signed-proof`;
  const view = await api.get<SignedProofView>(path, {}, SIGNED_MS_MAX);
  const validators = await Seals.of(api, network).validators();
  try {
    checkSigned(view, validators, network.idBytes);
    const counters = unpack(unhex(view.proof.counters)) as unknown[];
    const found = counters.find((item) => Array.isArray(item) && item[0] === COUNTER);
    const [, contract, blocks, state] = found as [string, Uint8Array, Uint8Array, number];
    return { contract: hex(contract) as Hex, blocks: hex(blocks) as Hex, state: BigInt(state) };
  } catch {
    throw misbehaved(api.node, "a proven state that the validators have not signed");
  }
}

/** The scalar that binds orders and keys to one state. */
export function stateDomain(chainId: number, { blocks, state }: Omit<StateLocation, "contract">) {
  return reduced(fromWord(keccak_256(concat([chainId, blocks, state].map(BigInt).map(toWord)))));
}
