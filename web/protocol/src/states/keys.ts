// An owner's keys in a proven state, which follow from one signature of the wallet.

import { canonicalSignature } from "../authorization.ts";
import { hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import { toWord } from "../proving/scalars.ts";
import type { Eip1193 } from "../trader.ts";
import { JubjubKey } from "./babyjubjub.ts";
import { accountKey } from "./orders.ts";

const PURPOSE = "Unlock my Outcry key for proven markets, which can trade and move my money there.";
const GENERATIONS_MAX = 16; // an account's later keys are not found
const utf8 = new TextEncoder();

export class OwnerKeys {
  readonly #domain: Uint8Array;
  readonly #secret: Uint8Array;

  private constructor(domain: Uint8Array, secret: Uint8Array) {
    this.#domain = domain;
    this.#secret = secret;
  }

  /** Ask the wallet for the signature that gives an owner the same keys on any device. */
  static async unlock(wallet: Eip1193, owner: string, domain: bigint): Promise<OwnerKeys> {
    const message = hex(utf8.encode(`${PURPOSE}\nState: ${hex(toWord(domain))}`));
    const signed = await wallet.request({ method: "personal_sign", params: [message, owner] });
    return new OwnerKeys(toWord(domain), canonicalSignature(unhex(String(signed))).subarray(0, 64));
  }

  /** A key of the owner's account that follows so many `earlier` ones. */
  key(earlier = 0, generation = 0): JubjubKey {
    const name = utf8.encode(earlier ? `${earlier}/${generation}` : `${generation}`);
    return new JubjubKey(digest("outcry/states/key/1", this.#domain, this.#secret, name));
  }

  /** The key that such an account has `stored`; null if it is none of these. */
  find(earlier: number, stored: bigint): JubjubKey | null {
    for (let generation = 0; generation < GENERATIONS_MAX; generation++) {
      const key = this.key(earlier, generation);
      if (accountKey(key.public) === stored) return key;
    }
    return null;
  }
}
