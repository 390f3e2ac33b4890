// What a wallet keeps between visits. A passphrase encrypts the key, and the key all the rest.

import { decode, ExtensionCodec, encode } from "@msgpack/msgpack";
import sodium from "libsodium-wrappers-sumo";
import { concat } from "../codec.ts";
import { Refused } from "../refused.ts";
import { orNull, SpendingKey } from "./keys.ts";

const ARGON_PASSES = 3; // RFC 9106, section 4, for little memory
const ARGON_BYTES = 64 << 20;
const [SALT_BYTES, NONCE_BYTES] = [16, 24];

/** Named records that all tabs share. */
export interface Store {
  get(name: string): Promise<Uint8Array | undefined>;
  put(name: string, value: Uint8Array): Promise<void>;
  /** Write durably, if the record still is as `expected`; whether it was. */
  swap(name: string, expected: Uint8Array | undefined, value: Uint8Array): Promise<boolean>;
}

const extensionCodec = new ExtensionCodec();
extensionCodec.register({
  type: 0,
  encode: (value) => (typeof value === "bigint" ? sodium.from_string(String(value)) : null),
  decode: (digits) => BigInt(sodium.to_string(digits)),
});

export function encrypt(secret: Uint8Array, value: unknown): Uint8Array {
  const plain = encode(value, { extensionCodec, ignoreUndefined: true });
  const nonce = sodium.randombytes_buf(NONCE_BYTES);
  return concat([nonce, sodium.crypto_secretbox_easy(plain, nonce, secret)]);
}

/** null if the record is missing, damaged, or was made with another secret. */
export function decrypt<T>(secret: Uint8Array, record: Uint8Array | undefined): T | null {
  if (!record) return null;
  const [nonce, sealed] = [record.subarray(0, NONCE_BYTES), record.subarray(NONCE_BYTES)];
  const plain = orNull(() => sodium.crypto_secretbox_open_easy(sealed, nonce, secret));
  return plain && (decode(plain, { extensionCodec }) as T);
}

export function lockKey(key: SpendingKey, passphrase: string): Uint8Array {
  const salt = sodium.randombytes_buf(SALT_BYTES);
  return concat([salt, encrypt(stretch(passphrase, salt), key.spending)]);
}

export function unlockKey(locked: Uint8Array, passphrase: string): SpendingKey {
  const secret = stretch(passphrase, locked.subarray(0, SALT_BYTES));
  const spending = decrypt<bigint>(secret, locked.subarray(SALT_BYTES));
  if (spending !== null) return new SpendingKey(spending);
  const next = "type it again, or remove the wallet and import your saved key";
  throw new Refused("E011", "the passphrase is wrong", next);
}

function stretch(passphrase: string, salt: Uint8Array): Uint8Array {
  const argon = sodium.crypto_pwhash_ALG_ARGON2ID13;
  return sodium.crypto_pwhash(
    32,
    passphrase.normalize("NFKC"),
    salt,
    ARGON_PASSES,
    ARGON_BYTES,
    argon,
  );
}
