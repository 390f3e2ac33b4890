// The parts of a log entry that only payee and payer read; `features.notes.lib.boxes` has the layout.
//
// Anybody can write anything into a box. So whatever is opened here is compared with the leaf.

import { utf8ToBytes } from "@noble/hashes/utils.js";
import sodium from "libsodium-wrappers-sumo";
import { bigEndian, concat } from "../codec.ts";
import {
  addressOf,
  blankOf,
  fromWord,
  NO_ORIGIN,
  noteOf,
  ORDER,
  toWord,
} from "../proving/index.ts";
import { Refused } from "../refused.ts";
import type { Shielding, Spending } from "./entries.ts";
import {
  agree,
  derive,
  deriveScalar,
  orNull,
  type PrivateAddress,
  type SpendingKey,
} from "./keys.ts";

const MEMO_BYTES_MAX = 60; // longer: refused with E171
const SHIELD_MEMO_BYTES = 32;
export const SALT_BYTES = 16;
const [LETTER_AT, STUB_AT] = [32, 116];
const NONCE = new Uint8Array(12); // every key seals one message

/** What the owner of a new note receives. */
export interface Letter {
  units: bigint;
  memo: string;
  randomness: bigint;
}

/** A payer's record: whom it paid, and the `change` that stayed, with its `origin`. */
export interface Stub {
  seed: Uint8Array;
  payee: PrivateAddress;
  change: bigint;
  origin: bigint;
}

/** The secret that payer and payee share, and the keys that it came from. */
interface Channel {
  shared: Uint8Array;
  ephemeral: Uint8Array;
  payee: PrivateAddress;
}

export function payersChannel({ seed, payee }: Stub): Channel | null {
  const secret = derive(seed, "ephemeral");
  const shared = fromWord(payee[0]) < ORDER ? agree(secret, payee[1]) : null;
  return shared && { shared, ephemeral: sodium.crypto_scalarmult_base(secret), payee };
}

export function payeesChannel(key: SpendingKey, { box }: Spending): Channel | null {
  const ephemeral = box.subarray(0, LETTER_AT);
  const shared = agree(key.boxSecret, ephemeral);
  return shared && { shared, ephemeral, payee: key.address };
}

/** The box of a spending, and the address of the payee's note. */
export function sealSpending(key: SpendingKey, stub: Stub, units: bigint, memo: string) {
  const channel = payersChannel(stub);
  if (!channel) throw new Refused("E179", "no wallet has this private address", "ask for it again");
  const letter = concat([bigEndian(units, 8), memoBytes(memo)]);
  const kept = concat([
    stub.seed,
    ...stub.payee,
    bigEndian(stub.change, 8),
    bigEndian(stub.origin, 20),
  ]);
  const box = concat([
    channel.ephemeral,
    seal(letterKey(channel), letter),
    seal(derive(key.reading, "stub", channel.ephemeral), kept),
  ]);
  return { box, address: payeesNote(channel).address };
}

/** What an entry has paid to the channel's payee, if anything. */
export function openLetter(channel: Channel | null, { box, token, made }: Spending): Letter | null {
  const plain = channel && open(letterKey(channel), box.subarray(LETTER_AT, STUB_AT));
  if (!plain) return null;
  const [units, { randomness, address }] = [fromWord(plain.subarray(0, 8)), payeesNote(channel)];
  if (!units || noteOf(token, units, blankOf(NO_ORIGIN, address)) !== made[0]) return null;
  return { units, memo: memoText(plain.subarray(8)), randomness };
}

/** What the key has kept of an entry; null if the entry has no change for it. */
export function openStub(key: SpendingKey, { box, token, made }: Spending): Stub | null {
  const kept = open(derive(key.reading, "stub", box.subarray(0, LETTER_AT)), box.subarray(STUB_AT));
  if (!kept) return null;
  const stub: Stub = {
    seed: kept.slice(0, 32),
    payee: [kept.slice(32, 64), kept.slice(64, 96)],
    change: fromWord(kept.slice(96, 104)),
    origin: fromWord(kept.slice(104)),
  };
  const blank = blankOf(stub.origin, key.noteAddress(deriveScalar(stub.seed, "change")));
  return noteOf(token, stub.change, blank) === made[1] ? stub : null;
}

/** The last two fields of an action by which an account makes a note of this key. */
export function sealShielding(
  key: SpendingKey,
  salt = sodium.randombytes_buf(SALT_BYTES),
): [address: Uint8Array, box: Uint8Array] {
  const sealed = seal(derive(key.reading, "shielding", salt), new Uint8Array(SHIELD_MEMO_BYTES));
  const address = key.noteAddress(deriveScalar(key.reading, "shielded note", salt));
  return [toWord(address), concat([salt, sealed])];
}

/** What an entry has shielded for this key, if anything. */
export function openShielding(key: SpendingKey, { box, address, units }: Shielding): Letter | null {
  const salt = box.subarray(0, SALT_BYTES);
  const memo = open(derive(key.reading, "shielding", salt), box.subarray(SALT_BYTES));
  if (!memo) return null;
  const randomness = deriveScalar(key.reading, "shielded note", salt);
  return key.noteAddress(randomness) === address
    ? { units, memo: memoText(memo), randomness }
    : null;
}

/** A memo, filled up to the size that all have. Throws E171. */
export function memoBytes(memo: string): Uint8Array {
  const written = utf8ToBytes(memo);
  if (written.length > MEMO_BYTES_MAX || written.includes(0)) {
    const message = `a memo has at most ${MEMO_BYTES_MAX} bytes and no zero byte; this has ${written.length}`;
    throw new Refused("E171", message, "shorten the memo");
  }
  return concat([written, new Uint8Array(MEMO_BYTES_MAX - written.length)]);
}

function memoText(filled: Uint8Array): string {
  return new TextDecoder().decode(filled).replace(/\0+$/, "");
}

function letterKey({ shared, ephemeral, payee }: Channel): Uint8Array {
  return derive(shared, "letter", concat([ephemeral, ...payee]));
}

function payeesNote({ shared, ephemeral, payee }: Channel) {
  const randomness = deriveScalar(shared, "note", concat([ephemeral, ...payee]));
  return { randomness, address: addressOf(fromWord(payee[0]), randomness) };
}

function seal(key: Uint8Array, plain: Uint8Array): Uint8Array {
  return sodium.crypto_aead_chacha20poly1305_ietf_encrypt(plain, null, null, NONCE, key);
}

function open(key: Uint8Array, sealed: Uint8Array): Uint8Array | null {
  return orNull(() =>
    sodium.crypto_aead_chacha20poly1305_ietf_decrypt(null, sealed, null, NONCE, key),
  );
}
