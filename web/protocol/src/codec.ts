// The canonical codec of `primitives.codec`: msgpack arrays, every value in its shortest form.
// A number beyond 2^53 is a bigint.

import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";

/** A number in a field that may be below 0. Elsewhere that would be a mistake. */
export class Signed {
  readonly value: number;
  readonly exact: bigint;

  constructor(value: number | bigint) {
    this.value = Number(value);
    this.exact = BigInt(value);
  }
}

export type Value =
  null | boolean | number | bigint | Signed | string | Uint8Array | readonly Value[];

const utf8 = new TextEncoder();

export function concat(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** `value` in `size` bytes, the highest first. */
export function bigEndian(value: number | bigint, size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  let rest = BigInt(value);
  for (let at = size - 1; at >= 0; at--, rest >>= 8n) bytes[at] = Number(rest & 255n);
  return bytes;
}

export function hex(bytes: Uint8Array): string {
  return `0x${bytesToHex(bytes)}`;
}

export function unhex(text: string): Uint8Array {
  return hexToBytes(text.replace(/^0x/, ""));
}

/** A length or number behind the shortest of the given tags that has room: [tag, bytes], ... */
function head(value: number | bigint, ...forms: [tag: number, size: number][]): Uint8Array {
  for (const [tag, size] of forms) {
    if (BigInt(value) < 1n << BigInt(8 * size))
      return concat([Uint8Array.of(tag), bigEndian(value, size)]);
  }
  throw new RangeError(`${value} is too large`);
}

function negative(value: bigint): Uint8Array {
  if (value >= -32) return bigEndian(value, 1);
  const form = [1, 2, 4, 8].findIndex((size) => value >= -(2 ** (8 * size - 1)));
  if (form < 0) throw new RangeError(`${value} is too small`);
  return concat([Uint8Array.of(0xd0 + form), bigEndian(value, 1 << form)]);
}

function parts(value: Value, out: Uint8Array[]): void {
  if (value === null) out.push(Uint8Array.of(0xc0));
  else if (typeof value === "boolean") out.push(Uint8Array.of(value ? 0xc3 : 0xc2));
  else if (value instanceof Signed) out.push((value.value < 0 ? negative : encode)(value.exact));
  else if (typeof value === "number" || typeof value === "bigint") {
    if (value < 0 || (typeof value === "number" && !Number.isSafeInteger(value))) {
      throw new RangeError(`${value} is no number that a record can hold`);
    }
    out.push(
      value < 128
        ? Uint8Array.of(Number(value))
        : head(value, [0xcc, 1], [0xcd, 2], [0xce, 4], [0xcf, 8]),
    );
  } else if (typeof value === "string") {
    const text = utf8.encode(value);
    const size = text.length;
    out.push(
      size < 32 ? Uint8Array.of(0xa0 | size) : head(size, [0xd9, 1], [0xda, 2], [0xdb, 4]),
      text,
    );
  } else if (value instanceof Uint8Array)
    out.push(head(value.length, [0xc4, 1], [0xc5, 2], [0xc6, 4]), value);
  else {
    const size = value.length;
    out.push(size < 16 ? Uint8Array.of(0x90 | size) : head(size, [0xdc, 2], [0xdd, 4]));
    for (const item of value) parts(item, out);
  }
}

export function encode(value: Value): Uint8Array {
  const out: Uint8Array[] = [];
  parts(value, out);
  return concat(out);
}

/** The value whose canonical bytes are exactly `data`; anything else is refused. */
export function decode(data: Uint8Array): Value {
  let at = 0;
  const take = (size: number): Uint8Array => {
    if (at + size > data.length) throw new Error("not a record: it ends too early");
    at += size;
    return data.subarray(at - size, at);
  };
  const count = (size: number): number => take(size).reduce((sum, byte) => sum * 256 + byte, 0);
  const text = (size: number): string =>
    new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(take(size));
  const list = (size: number): Value[] => {
    if (size > data.length - at) throw new Error("not a record: it ends too early");
    return Array.from({ length: size }, read);
  };
  const read = (): Value => {
    const tag = count(1);
    if (tag < 0x80) return tag;
    if (tag >= 0x90 && tag < 0xa0) return list(tag & 15);
    if (tag >= 0xa0 && tag < 0xc0) return text(tag & 31);
    if (tag === 0xc0) return null;
    if (tag === 0xc2 || tag === 0xc3) return tag === 0xc3;
    if (tag >= 0xc4 && tag <= 0xc6) return take(count(1 << (tag - 0xc4)));
    if (tag >= 0xcc && tag <= 0xce) return count(1 << (tag - 0xcc));
    if (tag === 0xcf) {
      const value = BigInt(hex(take(8)));
      return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
    }
    if (tag >= 0xe0) return new Signed(tag - 256);
    if (tag >= 0xd0 && tag <= 0xd2) {
      const size = 1 << (tag - 0xd0);
      return new Signed(count(size) - 256 ** size);
    }
    if (tag === 0xd3) return new Signed(BigInt.asIntN(64, BigInt(hex(take(8)))));
    if (tag >= 0xd9 && tag <= 0xdb) return text(count(1 << (tag - 0xd9)));
    if (tag === 0xdc || tag === 0xdd) return list(count(tag === 0xdc ? 2 : 4));
    throw new Error(`not a record: it has tag ${tag}`);
  };
  const value = read();
  const again = encode(value);
  if (again.length !== data.length || again.some((byte, place) => byte !== data[place])) {
    throw new Error("not the canonical encoding of a record");
  }
  return value;
}
