// A trader's key share on secp256k1, and all that it signs: `features.crosschain.lib.shares`.
// All arithmetic on scalars and points is libsecp256k1's, compiled to WebAssembly.

import { sha256 } from "@noble/hashes/sha2.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import type { Hex } from "ox/Hex";
import * as Transaction from "ox/TxEnvelopeLegacy";
import * as secp256k1 from "tiny-secp256k1";
import type { Action } from "../actions.ts";
import { formatUnits } from "../amounts.ts";
import { canonicalSignature, typedData } from "../authorization.ts";
import { encode, hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import type { Token } from "../tokens.ts";
import type { Eip1193 } from "../trader.ts";
import * as encoders from "../views/encoders.ts";
import { type Lock, lockId, type Terms, termsRecord, tradersSide } from "./locks.ts";

const UNLOCK = "Unlock my Outcry key share, which controls the money of this swap.\nSwap: ";
const CONSENT = {
  direction: "string",
  amount: "string",
  chain: "string",
  asset: "string",
  assetUnits: "string",
  chainAddress: "string",
  details: "bytes32",
};
const utf8 = new TextEncoder();

export type LockStep = Parameters<typeof encoders.stepLock>[1];

export class KeyShare {
  readonly lockId: string;
  readonly terms: Terms;
  readonly scalar: Uint8Array;
  readonly point: Uint8Array;
  readonly #network: Uint8Array;

  constructor(network: Uint8Array, terms: Terms, scalar: Uint8Array) {
    this.lockId = lockId(network, terms);
    this.terms = terms;
    this.scalar = scalar;
    this.point = valid(secp256k1.pointFromScalar(scalar));
    this.#network = network;
  }

  /** Ask the wallet for the signature that gives the same share on any device. */
  static async derive(wallet: Eip1193, network: Uint8Array, terms: Terms): Promise<KeyShare> {
    const params = [hex(utf8.encode(UNLOCK + lockId(network, terms))), terms.trader];
    const signed = await wallet.request({ method: "personal_sign", params });
    const signature = canonicalSignature(unhex(String(signed))).subarray(0, 64);
    const seed = digest("outcry/crosschain/secret/1", network, signature);
    return new KeyShare(network, terms, sha256(seed));
  }

  /** Ask the wallet, on the vault's chain, for its consent; the message that nodes relay. */
  async request(wallet: Eip1193, chainId: number, token: Pick<Token, "symbol" | "decimals">) {
    const { direction, trader, units, chain, asset, payment, address } = this.terms;
    const parts = [unhex(this.lockId), unhex(trader), this.point];
    const possession = digest("outcry/crosschain/share/1", this.#network, ...parts);
    const [whole, part = ""] = formatUnits(units, token.decimals).split(".");
    const decimal = token.decimals ? `${whole}.${part.padEnd(token.decimals, "0")}` : whole;
    const typed = typedData(chainId, this.#network, "CrosschainSwap", CONSENT, {
      direction,
      amount: `${decimal} ${token.symbol}`,
      chain,
      asset,
      assetUnits: `${payment}`,
      chainAddress: address,
      details: hex(possession),
    });
    const params = [trader, JSON.stringify(typed)];
    const signed = await wallet.request({ method: "eth_signTypedData_v4", params });
    const consent = canonicalSignature(unhex(String(signed)));
    const request = [termsRecord(this.terms), [this.point, this.#sign(possession)], consent];
    return hex(encode(["request", request, new Uint8Array()]));
  }

  /** Whether a lock has this share's terms and point. */
  isOf({ id, terms, points }: Lock): boolean {
    const hasTerms = id === this.lockId && lockId(this.#network, terms) === id;
    return hasTerms && hex(points[tradersSide(terms)]) === hex(this.point);
  }

  step({ id, points }: Lock, step: LockStep): Action {
    const parts = [unhex(id), points.owner, points.payer, utf8.encode(step)];
    const signed = digest("outcry/crosschain/step/1", this.#network, ...parts);
    return encoders.stepLock(unhex(id), step, this.#sign(signed));
  }

  /** The action that publishes the share. Once a node has it, count the share as public. */
  take(): Action {
    return encoders.takeLock(unhex(this.lockId), this.scalar);
  }

  /** A signed transaction of the joint address. Throws unless the lock has the other share. */
  signJointly(lock: Lock, fields: Omit<Transaction.TxEnvelopeLegacy, "type">): Hex {
    const key = valid(secp256k1.privateAdd(this.scalar, valid(lock.share)));
    if (addressOf(secp256k1.pointFromScalar(key, false)) !== jointAddress(lock)) {
      throw new RangeError("the lock does not have the solver's share");
    }
    const transaction = Transaction.from(fields);
    const payload = unhex(Transaction.getSignPayload(transaction));
    const { signature, recoveryId: yParity } = secp256k1.signRecoverable(payload, key);
    const [r, s] = [hex(signature.subarray(0, 32)) as Hex, hex(signature.subarray(32)) as Hex];
    return Transaction.serialize(transaction, { signature: { r, s, yParity } });
  }

  #sign(message: Uint8Array): Uint8Array {
    return secp256k1.signSchnorr(message, this.scalar, new Uint8Array(32));
  }
}

/** The address to which the payer pays, in small letters. */
export function jointAddress({ points }: Lock): Hex {
  return addressOf(secp256k1.pointAdd(points.owner, points.payer, false));
}

/** The address that has signed a digest with r, s and v; null if there is none. */
export function signerOf(message: Uint8Array, signature: Uint8Array): Hex | null {
  try {
    const parity = signature[64] === 27 ? 0 : 1;
    return addressOf(secp256k1.recover(message, signature.subarray(0, 64), parity, false));
  } catch {
    return null;
  }
}

function addressOf(uncompressed: Uint8Array | null): Hex {
  return hex(keccak_256(valid(uncompressed).subarray(1)).subarray(12)) as Hex;
}

function valid(key: Uint8Array | null): Uint8Array {
  if (!key) throw new RangeError("not a key of secp256k1");
  return key;
}
