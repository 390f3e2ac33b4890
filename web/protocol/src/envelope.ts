// The bytes that a trading key signs, as `exchange.envelope`.

import { ed25519 } from "@noble/curves/ed25519.js";
import type { Action } from "./actions.ts";
import { concat, encode, hex } from "./codec.ts";
import { digest } from "./hashing.ts";
import { type Group, type Random, Sealer, secureRandom } from "./validators/sealing.ts";

/** A trading key and the account that it signs for. */
export interface Signer {
  network: Uint8Array;
  account: Uint8Array;
  secret: Uint8Array;
}

export function newSecret(): Uint8Array {
  return secureRandom(32);
}

export function publicKey(secret: Uint8Array): Uint8Array {
  return ed25519.getPublicKey(secret);
}

/** The wire bytes of an envelope that every node on the way can read. */
export function signEnvelope(
  { network, account, secret }: Signer,
  nonce: number,
  lastValid: number,
  actions: readonly Action[],
): Uint8Array {
  const fields = [account, publicKey(secret), nonce, lastValid, encode(actions)];
  const signature = ed25519.sign(digest("outcry/envelope/1", network, encode(fields)), secret);
  return encode([1, network, ...fields, signature]);
}

/**
 * The wire bytes of an envelope that carries `actions` unseen. `source` gives its keys: with the
 * same `Sealer` for all envelopes of an account, they cost sender and validators less.
 */
export function sealEnvelope(
  { network, account, secret }: Signer,
  nonce: number,
  lastValid: number,
  actions: readonly Action[],
  group: Group,
  source: Sealer | Random = secureRandom,
): Uint8Array {
  const key = publicKey(secret);
  const bound = encode([group.epoch, account, key, nonce, lastValid]);
  const context = digest("outcry/seal-context/1", network, bound);
  const sealer = source instanceof Sealer ? source : new Sealer(source);
  const sealed = sealer.seal(encode(actions), context, group, hex(concat([network, account, key])));
  const message = digest("outcry/sealed-envelope/1", network, context, encode(sealed));
  const signature = ed25519.sign(message, secret);
  return encode([3, network, account, key, nonce, lastValid, group.epoch, sealed, signature]);
}

export function envelopeId(wire: Uint8Array, network: Uint8Array): Uint8Array {
  return digest("outcry/envelope-id/1", network, wire);
}
