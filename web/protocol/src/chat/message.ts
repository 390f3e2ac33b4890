// One signed message of a public room, as `chat.message` has it. Its CID covers the signature and
// the room, so a node can keep messages back, but cannot change one. Whether the key may speak for
// the account is not decided here.

import { ed25519 } from "@noble/curves/ed25519.js";
import { bigEndian, concat, decode, encode, hex, unhex, type Value } from "../codec.ts";
import { publicKey, type Signer } from "../envelope.ts";
import { digest } from "../hashing.ts";
import { Refused } from "../refused.ts";
import { type Body, bodyValue, checkBody, kinds, malformed, readBody } from "./bodies.ts";
import { cidBytes, cidOf, cidText, DAG_CBOR } from "./cid.ts";
import type { Heard } from "./timeline.ts";

const HEADS_MAX = 8; // more: E801
const WIRE_BYTES_MAX = 4_096; // more: E801
const SIGNATURE_BYTES = 64;
const MESSAGE_TAG = 1;
const DOMAIN = "outcry/chat/2";

/** `heads` are the newest messages that the author had seen. */
export interface Unsigned {
  room: string;
  timeMs: number;
  untilMs: number;
  heads: readonly string[];
  body: Body;
}

export type Message = Heard<Body> & Unsigned;

/** A message's CID and its bytes. Throws what every node would answer: E801, E803, E804. */
export function signMessage(signer: Signer, unsigned: Unsigned): { cid: string; wire: Uint8Array } {
  checkBody(unsigned.body);
  const { network, account, secret } = signer;
  const heads = [...new Set(unsigned.heads.map((head) => hex(cidBytes(head))))].sort().map(unhex);
  const who = [network, unsigned.room, account, publicKey(secret)];
  const what = [unsigned.timeMs, unsigned.untilMs, heads, bodyValue(unsigned.body)];
  const wire = signedRecord(signer, DOMAIN, [MESSAGE_TAG, ...who, ...what]);
  return { cid: admitMessage(wire, hex(network)).cid, wire };
}

/** A record whose last field is a signature over all of it, with zeros in that place. */
export function signedRecord(signer: Signer, domain: string, fields: Value[]): Uint8Array {
  const unsigned = encode([...fields, new Uint8Array(SIGNATURE_BYTES)]);
  return encode([...fields, ed25519.sign(digest(domain, signer.network, unsigned), signer.secret)]);
}

/** Reads a message, and checks all that its bytes alone decide. Throws E801 to E805. */
export function admitMessage(wire: Uint8Array, network: string): Message {
  const [tag, signedFor, room, account, key, timeMs, untilMs, heads, rawBody, signature, ...rest] =
    fieldsOf(wire);
  if (tag !== MESSAGE_TAG || rest.length > 0) throw malformed("it is another kind of record");
  if (kinds.hexed(32).read(signedFor) !== hex(unhex(network))) {
    throw new Refused("E802", "The chat message is for another network.", "use a node of that one");
  }
  const body = readBody(rawBody);
  if (body.type === "attach") throw malformed("only private rooms have attachments");
  if (body.type === "signal") throw malformed("only private rooms have calls");
  checkBody(body);
  const message = {
    room: kinds.text.read(room),
    account: kinds.hexed(20).read(account),
    timeMs: kinds.count.read(timeMs),
    untilMs: kinds.count.read(untilMs),
    heads: readHeads(heads),
    body,
  };
  if (message.untilMs > 0 && message.untilMs <= message.timeMs) {
    throw malformed("it would be deleted before it was written");
  }
  const unsigned = concat([wire.subarray(0, -SIGNATURE_BYTES), new Uint8Array(SIGNATURE_BYTES)]);
  const signed = digest(DOMAIN, unhex(network), unsigned);
  const [proof, author] = [kinds.bytes(SIGNATURE_BYTES).read(signature), kinds.bytes(32).read(key)];
  if (!ed25519.verify(proof, signed, author, { zip215: false })) {
    throw new Refused("E805", "The chat message has a false signature.", "ignore it");
  }
  return { ...message, cid: cidText(cidOf(blockOf(message.heads, wire), DAG_CBOR)) };
}

function fieldsOf(wire: Uint8Array): readonly Value[] {
  if (wire.length > WIRE_BYTES_MAX) throw malformed(`it has more than ${WIRE_BYTES_MAX} bytes`);
  try {
    const record = decode(wire);
    return Array.isArray(record) ? record : [];
  } catch {
    throw malformed("it is no canonical record");
  }
}

function readHeads(value: Value | undefined): string[] {
  if (!Array.isArray(value) || value.length > HEADS_MAX) {
    throw malformed(`it does not follow a list of up to ${HEADS_MAX} messages`);
  }
  const heads = value.map(kinds.target.read);
  const sorted = [...new Set(value.map(hex))].sort();
  if (value.some((head, at) => hex(head) !== sorted[at])) {
    throw malformed("the messages that it follows are not in ascending order");
  }
  return heads;
}

/** The DAG-CBOR array of domain, links and wire. Its layout is fixed, so it needs no encoder. */
function blockOf(heads: readonly string[], wire: Uint8Array): Uint8Array {
  const links = heads.flatMap((head) => [Uint8Array.of(0xd8, 42, 0x58, 37, 0), cidBytes(head)]);
  const size = wire.length > 0xff ? [0x59, ...bigEndian(wire.length, 2)] : [0x58, wire.length];
  return concat([
    Uint8Array.of(0x83, 0x60 + DOMAIN.length, ...new TextEncoder().encode(DOMAIN)),
    Uint8Array.of(0x80 + heads.length),
    ...links,
    Uint8Array.from(size),
    wire,
  ]);
}
