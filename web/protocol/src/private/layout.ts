// Records by their fields, so that one description gives the type, the writer and the reader.

import { type Kind, kinds, malformed } from "../chat/bodies.ts";
import { decode, encode, type Value } from "../codec.ts";

export type Shape<K> = K extends Kind<infer T> ? T : never;
type Fields = Record<string, Kind<unknown>>;
type Filled<F extends Fields> = { [Name in keyof F]: Shape<F[Name]> };

/** Bytes of any length. */
export const { blob } = kinds;

/** An exact number: what is signed has to be written again as it came. */
export function between(low: number, high = Number.MAX_SAFE_INTEGER): Kind<number> {
  return {
    write: (value) => value,
    read(value) {
      if (typeof value === "number" && low <= value && value <= high) return value;
      throw malformed(`a field is not a number from ${low} to ${high}`);
    },
  };
}

export function list<T>(item: Kind<T>, itemsMax = Infinity): Kind<T[]> {
  return {
    write: (items) => items.map((each) => item.write(each)),
    read(value) {
      if (!Array.isArray(value) || value.length > itemsMax) throw malformed("a list is wrong");
      return value.map((each) => item.read(each));
    },
  };
}

/** An array of the fields' values, in the order in which they are given here. */
export function record<F extends Fields>(fields: F): Kind<Filled<F>> {
  const listed = Object.entries(fields);
  return {
    write: (filled) => listed.map(([name, kind]) => kind.write(filled[name])),
    read(value) {
      if (!Array.isArray(value) || value.length !== listed.length) {
        throw malformed("a record has other fields");
      }
      const read = listed.map(([name, kind], at) => [name, kind.read(value[at])]);
      return Object.fromEntries(read) as Filled<F>;
    },
  };
}

/** The first field of a record that can stand where others do: `tag` on the wire, `name` here. */
export function tagged<const Name extends string>(tag: number, name: Name): Kind<Name> {
  return {
    write: () => tag,
    read(value) {
      if (value === tag) return name;
      throw malformed("a record is of no known kind");
    },
  };
}

/** One of two records with the tags 1 and 2; `firstType` is the name of the first. */
export function either<A extends { type: string }, B extends { type: string }>(
  firstType: A["type"],
  first: Kind<A>,
  second: Kind<B>,
): Kind<A | B> {
  const isFirst = (value: A | B): value is A => value.type === firstType;
  return {
    write: (value) => (isFirst(value) ? first.write(value) : second.write(value)),
    read: (value) => (Array.isArray(value) && value[0] === 1 ? first : second).read(value),
  };
}

export function pack<T>(kind: Kind<T>, value: NoInfer<T>): Uint8Array {
  return encode(kind.write(value));
}

/** The record whose canonical bytes are exactly `data`. Throws E801. */
export function unpack<T>(kind: Kind<T>, data: Uint8Array): T {
  let value: Value;
  try {
    value = decode(data);
  } catch {
    throw malformed("it is not a canonical record");
  }
  return kind.read(value);
}
