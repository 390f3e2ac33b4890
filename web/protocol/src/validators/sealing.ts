// What a sender seals, as `primitives.sealing`: nobody reads it before its place is fixed.

import { xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { x25519 } from "@noble/curves/ed25519.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { shake256 } from "@noble/hashes/sha3.js";
import { bigEndian, concat, hex, type Value } from "../codec.ts";
import { Refused } from "../refused.ts";
import type { Allocation } from "./allocation.ts";

export type Random = (size: number) => Uint8Array;

/** The validators of an epoch; `keys` are their X25519 keys by place, null where vacant. */
export interface Group {
  epoch: number;
  keys: (Uint8Array | null)[];
  allocation: Allocation;
}

const PRIME = 2n ** 128n - 159n;
const KEY_BYTES = 16;
const PADDED_BYTES = [256, 1024, 4096];
export const CONTEXTS_MAX = 1_024; // sealed under one ephemeral key; then the next one is made
const ascii = new TextEncoder();

export const secureRandom: Random = (size) => crypto.getRandomValues(new Uint8Array(size));

/** An ephemeral key, its secrets by place, and the contexts that it has sealed. */
interface Session {
  sender: string;
  group: Group;
  ephemeral: Uint8Array;
  secrets: Map<number, Uint8Array>;
  contexts: Set<string>;
}

/**
 * Seals one sender's payloads under one ephemeral key, which saves X25519 on both sides.
 *
 * If a key sealed one context twice, opening one envelope would open the other. So the key exists
 * only beside its contexts, in a private field that no storage, clone or other tab can get.
 */
export class Sealer {
  readonly #random: Random;
  #session: Session | null = null;

  constructor(random = secureRandom) {
    this.#random = random;
  }

  /** The record `Sealed`. Two senders never share an ephemeral key, which would link them. */
  seal(plain: Uint8Array, context: Uint8Array, group: Group, sender: string): Value[] {
    const name = hex(context);
    let session = this.#session;
    if (
      session?.group !== group ||
      session.sender !== sender ||
      session.contexts.has(name) ||
      session.contexts.size >= CONTEXTS_MAX
    ) {
      session = newSession(sender, group, this.#random(32));
    }
    session.contexts.add(name);
    this.#session = session;
    return seal(plain, context, session, this.#random);
  }
}

function newSession(sender: string, group: Group, secret: Uint8Array): Session {
  const secrets = new Map<number, Uint8Array>();
  for (const [place, held] of group.allocation.shares.entries()) {
    if (held) secrets.set(place, agree(secret, group.keys[place] ?? new Uint8Array(32)));
  }
  return { sender, group, ephemeral: x25519.getPublicKey(secret), secrets, contexts: new Set() };
}

/** The record `Sealed`: ephemeral, commitments, boxes, cipher. */
function seal(
  plain: Uint8Array,
  context: Uint8Array,
  { group, ephemeral, secrets }: Session,
  random: Random,
): Value[] {
  const padded = pad(plain);
  let key = random(KEY_BYTES);
  while (number(key) >= PRIME) key = random(KEY_BYTES);
  const dealt = deal(key, context, group.allocation);
  const holders = dealt.flatMap((shares, place) => (shares.length ? [{ place, shares }] : []));
  const commitments = holders.map(({ place, shares }) =>
    sha256(
      concat([ascii.encode("outcry/seal/commitment/1"), context, bigEndian(place, 1), shares]),
    ),
  );
  const boxes = holders.map(({ place, shares }) => {
    const name = ascii.encode("outcry/seal/box/1");
    const agreed = secrets.get(place);
    if (!agreed) throw new Error("the group has changed since its ephemeral key was made");
    const stream = concat([name, context, bigEndian(place, 1), ephemeral, agreed]);
    const mask = shake256(stream, { dkLen: shares.length });
    return shares.map((byte, at) => byte ^ (mask[at] ?? 0));
  });
  const cipherKey = sha256(concat([ascii.encode("outcry/seal/cipher/1"), context, key]));
  const cipher = xchacha20poly1305(cipherKey, new Uint8Array(24), context).encrypt(padded);
  return [ephemeral, concat(commitments), concat(boxes), cipher];
}

/** Shamir's shares by place, 16 bytes each; the polynomial follows from the key. */
function deal(key: Uint8Array, context: Uint8Array, allocation: Allocation): Uint8Array[] {
  const name = ascii.encode("outcry/seal/polynomial/1");
  const stream = shake256(concat([name, context, key]), { dkLen: 32 * (allocation.threshold - 1) });
  const coefficients: bigint[] = [];
  for (let at = 0; at < stream.length; at += 32)
    coefficients.push(number(stream.subarray(at, at + 32)));
  coefficients.push(number(key));
  let point = 0n;
  return allocation.shares.map((held) =>
    concat(
      Array.from({ length: held }, () => {
        point++;
        return bigEndian(
          coefficients.reduce((value, next) => (value * point + next) % PRIME, 0n),
          16,
        );
      }),
    ),
  );
}

function pad(plain: Uint8Array): Uint8Array {
  const size = PADDED_BYTES.find((bytes) => bytes >= plain.length + 2);
  if (!size) throw new Refused("E023", "this is too long to seal", "send fewer actions at once");
  const padded = new Uint8Array(size);
  padded.set(bigEndian(plain.length, 2));
  padded.set(plain, 2);
  return padded;
}

function agree(secret: Uint8Array, publicKey: Uint8Array): Uint8Array {
  try {
    return x25519.getSharedSecret(secret, publicKey);
  } catch {
    return new Uint8Array(32); // a key of small order: its holder lets everybody read its box
  }
}

function number(bytes: Uint8Array): bigint {
  return BigInt(hex(bytes));
}
