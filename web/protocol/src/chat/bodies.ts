// What a message says, as `chat.bodies` has it. A body never says who or when: that is in the
// message around it. CIDs are base32 text here; accounts and transactions are hex in small letters.

import { hex, unhex, type Value } from "../codec.ts";
import { Refused } from "../refused.ts";
import { cidBytes, cidText, DAG_CBOR, isCid } from "./cid.ts";

export const TEXT_BYTES_MAX = 2_048; // longer texts in UTF-8: E803
export const REASON_BYTES_MAX = 200; // longer reasons of moderators: E803
export const SIGN_BYTES_MAX = 32; // longer reactions: E803
const TAB_COLUMNS = 8;

export type Body =
  | { type: "say"; text: string; answers: string | null }
  | { type: "edit"; target: string; text: string }
  | { type: "retract"; target: string }
  | { type: "react"; target: string; sign: string }
  | { type: "share"; transaction: string; text: string }
  | { type: "pin"; target: string; pinned: boolean }
  | { type: "hide"; target: string; hidden: boolean; reason: string }
  | { type: "ban"; account: string; untilMs: number; reason: string }
  | { type: "typing" }
  | { type: "seen"; target: string };

/** An encrypted file; in private rooms only. */
export type Attach = { type: "attach"; cid: string; key: Uint8Array; size: number; name: string };
/** A step in setting up a call; in private rooms only. Clients without calls pass over it. */
export type Signal = { type: "signal"; data: Uint8Array };
export type PrivateBody = Body | Attach | Signal;

/** How one field of a record is written and read. Reading throws E801 for another kind. */
export interface Kind<T> {
  write(value: T): Value;
  read(value: Value | undefined): T;
}

export function malformed(why: string): Refused {
  return new Refused(
    "E801",
    `The chat message is malformed: ${why}.`,
    "see docs/internals/formats.md",
  );
}

function refuse(expected: string): never {
  throw malformed(`a field is not ${expected}`);
}

function bytes(size: number): Kind<Uint8Array> {
  return {
    write: (value) => value,
    read: (value) =>
      value instanceof Uint8Array && value.length === size ? value : refuse(`${size} bytes`),
  };
}

function hexed(size: number): Kind<string> {
  return { write: unhex, read: (value) => hex(bytes(size).read(value)) };
}

function cid(codecs?: number[]): Kind<string> {
  return {
    write: cidBytes,
    read: (value) =>
      value instanceof Uint8Array && isCid(value, codecs) ? cidText(value) : refuse("a CID"),
  };
}

const text: Kind<string> = {
  write: (value) => value,
  read: (value) => (typeof value === "string" ? value : refuse("a text")),
};
const blob: Kind<Uint8Array> = {
  write: (value) => value,
  read: (value) => (value instanceof Uint8Array ? value : refuse("bytes")),
};
const flag: Kind<boolean> = {
  write: (value) => value,
  read: (value) => (typeof value === "boolean" ? value : refuse("true or false")),
};
/** A time or a size. Beyond 2^53 it is rounded, which is beyond every calendar and disk. */
const count: Kind<number> = {
  write: (value) => value,
  read: (value) =>
    typeof value === "number" || typeof value === "bigint" ? Number(value) : refuse("a number"),
};
const target = cid([DAG_CBOR]);
const answers: Kind<string | null> = {
  write: (value) => (value === null ? null : target.write(value)),
  read: (value) => (value === null ? null : target.read(value)),
};

export const kinds = { blob, bytes, hexed, text, flag, count, target };

type Fields<B> = { [Name in Exclude<keyof B, "type">]: Kind<B[Name]> };

/** Each body's tag, and its fields in the order of its record. */
const SHAPES: { [B in PrivateBody as B["type"]]: [tag: number, fields: Fields<B>] } = {
  say: [1, { text, answers }],
  edit: [2, { target, text }],
  retract: [3, { target }],
  react: [4, { target, sign: text }],
  share: [5, { transaction: hexed(32), text }],
  pin: [16, { target, pinned: flag }],
  hide: [17, { target, hidden: flag, reason: text }],
  ban: [18, { account: hexed(20), untilMs: count, reason: text }],
  typing: [32, {}],
  seen: [33, { target }],
  attach: [48, { cid: cid(), key: bytes(32), size: count, name: text }],
  signal: [49, { data: blob }],
};

/** A body as its record, for `encode`. */
export function bodyValue(body: PrivateBody): Value {
  const [tag, fields] = SHAPES[body.type];
  const values: Record<string, unknown> = body;
  const listed = Object.entries<Kind<unknown>>(fields);
  return [tag, ...listed.map(([name, kind]) => kind.write(values[name]))];
}

/** The body in a decoded record. Throws E801; its words are looked at by `checkBody`. */
export function readBody(record: Value | undefined): PrivateBody {
  const [tag, ...values]: Value[] = Array.isArray(record) ? record : [];
  const shape = Object.entries(SHAPES).find(([, [known]]) => known === tag);
  if (shape === undefined) throw malformed("its body is of no known kind");
  const listed = Object.entries<Kind<unknown>>(shape[1][1]);
  if (listed.length !== values.length) throw malformed("its body has other fields");
  const fields = listed.map(([name, kind], at) => [name, kind.read(values[at])]);
  return { type: shape[0], ...Object.fromEntries(fields) };
}

/** Throws what every node would answer to a body's words: E803 or E804. */
export function checkBody(body: PrivateBody): void {
  if (body.type === "say" || body.type === "edit" || (body.type === "share" && body.text)) {
    checkText(body.text, TEXT_BYTES_MAX);
  } else if (body.type === "react") {
    checkText(body.sign, SIGN_BYTES_MAX);
    if (/\p{White_Space}/u.test(body.sign)) {
      throw new Refused("E804", "A reaction has no spaces.", "send one sign, such as an emoji");
    }
  } else if ("reason" in body && body.reason) {
    checkText(body.reason, REASON_BYTES_MAX);
  }
}

/** A body as nodes take it, whatever its words were copied from. */
export function asSent<B extends PrivateBody>(body: B): B {
  if ("text" in body) return { ...body, text: pasted(body.text) };
  if ("reason" in body) return { ...body, reason: pasted(body.reason) };
  return body;
}

/** The size of a text in UTF-8, which is what the limits count. */
export function textBytes(words: string): number {
  return new TextEncoder().encode(words).length;
}

/** A text in which line feeds are the only control signs; columns stay below each other. */
export function pasted(words: string): string {
  const lines = words.split(/\r\n|[\n\v\f\r\x85\u2028\u2029]/);
  return lines.map((line) => withoutTabs(line).replace(/\p{Cc}/gu, "")).join("\n");
}

function withoutTabs(line: string): string {
  return line.replace(/([^\t]*)(\t|$)/g, (_, cell: string, tab: string) =>
    tab ? cell + " ".repeat(TAB_COLUMNS - ([...cell].length % TAB_COLUMNS)) : cell,
  );
}

function checkText(words: string, bytesMax: number): void {
  if (/\p{Surrogate}/u.test(words)) {
    throw new Refused("E804", "The text is not valid Unicode.", "type it again");
  }
  const size = textBytes(words);
  if (size > bytesMax) {
    const message = `The text has ${size} bytes, and the limit is ${bytesMax}.`;
    throw new Refused("E803", message, "shorten it, or send several messages");
  }
  if (!/\P{White_Space}/u.test(words)) {
    throw new Refused("E804", "The text is empty.", "write something");
  }
  if (/(?!\n)\p{Cc}/u.test(words)) {
    throw new Refused("E804", "The text has control characters.", "remove all but line breaks");
  }
}
