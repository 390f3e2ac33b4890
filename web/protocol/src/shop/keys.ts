// The shop key, which follows from a wallet's signature, and the keys of reviews that follow from it.

import { x25519 } from "@noble/curves/ed25519.js";
import { addressBytes } from "../actions.ts";
import { canonicalSignature } from "../authorization.ts";
import { bigEndian, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import type { Eip1193 } from "../trader.ts";

const PURPOSE = "Unlock my Outcry shop key, which reads addresses and deliveries.";

/** An X25519 key. `public` is hex, as documents have it. */
export interface ShopKey {
  secret: Uint8Array;
  public: string;
}

export function shopKeyOf(secret: Uint8Array): ShopKey {
  return { secret, public: hex(x25519.getPublicKey(secret)) };
}

/** Ask the wallet for the signature that gives an owner the same key on any device. */
export async function deriveShopKey(wallet: Eip1193, owner: string, network: Uint8Array) {
  const message = hex(new TextEncoder().encode(`${PURPOSE}\nNetwork: ${hex(network)}`));
  const signed = await wallet.request({ method: "personal_sign", params: [message, owner] });
  const signature = canonicalSignature(unhex(String(signed)));
  return shopKeyOf(digest("outcry/shop-key/1", network, signature.subarray(0, 64)));
}

/** The key whose secret opens an owner's review of a purchase. */
export function reviewKey(network: Uint8Array, { secret }: ShopKey, purchase: number): ShopKey {
  return shopKeyOf(digest("outcry/review-key/1", network, secret, bigEndian(purchase, 8)));
}

/** The hash that fixes a review's stars, and hides them until its key is public. */
export function reviewCommitment(
  network: Uint8Array,
  { purchase, author, stars }: { purchase: number; author: string; stars: number },
  { secret }: ShopKey,
): Uint8Array {
  const parts = [bigEndian(purchase, 8), addressBytes(author), Uint8Array.of(stars), secret];
  return digest("outcry/review/1", network, ...parts);
}
