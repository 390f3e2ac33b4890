// What one device writes to others, as `chat.private._letters`: the content once, and for each of
// them what opens it, over Olm. Only the first letters to a device depend on the fallback key in
// its card, so one that was used is replaced after a day, and after another one forgotten.

import { malformed } from "../chat/bodies.ts";
import { cidBytes } from "../chat/cid.ts";
import { concat, hex, unhex } from "../codec.ts";
import { decrypt, encrypt, KEY_BYTES, keepsSecrets, randomBytes } from "./cipher.ts";
import { notPermitted, unreadable } from "./faults.ts";
import { pack, unpack } from "./layout.ts";
import * as ratchets from "./ratchets.ts";
import { type Card, idOf, type Keys, NOTE, type Slot, type Words } from "./shapes.ts";

const DEVICES_PER_ACCOUNT_MAX = 4; // more: the one that was heard of longest ago is forgotten
const FALLBACK_MS_MAX = 86_400_000; // older, if it was used: replaced, and a day later forgotten
const ANEW_MS_MIN = 3_600_000; // so long it waits between two new beginnings
const SESSIONS_PER_DEVICE_MAX = 3; // more: the one used longest ago is forgotten
const NAME_BYTES = 8; // of a chat key, as the name of a device in a letter

/** Another device of a group. Letters to it go over the first of the Olm `sessions`, if any. */
export interface Peer {
  card: Card;
  sessions: string[];
  /** The latest time of a letter that it wrote to this device. */
  heardMs: number;
}

/** The letters of one device in one group: its own Olm keys, and its peers by chat key. */
export interface Post {
  identity: string;
  begunMs: number;
  renewedMs: number;
  /** Due because the fallback key, or the one before it, was used. */
  renewals: number;
  hasMissed: boolean;
  peers: Map<string, Peer>;
}

/** What a letter says, and the Olm sessions with its sender afterwards. */
export interface Opened {
  content: Keys | Words;
  sessions: string[];
  /** The fallback key opened it. */
  isFirst: boolean;
}

export function newPost(nowMs: number, peers = new Map<string, Peer>()): Post {
  const identity = ratchets.newIdentity();
  return { identity, begunMs: nowMs, renewedMs: nowMs, renewals: 0, hasMissed: false, peers };
}

/** How a letter names the device with this chat key. */
export function slotName(device: string): string {
  return hex(unhex(device).subarray(0, NAME_BYTES));
}

/** The device of a card that was checked, with its newest card; remembers nothing yet. */
export function peerOf(post: Post, card: Card): Peer {
  const peer = post.peers.get(card.key);
  if (peer && card.timeMs <= peer.card.timeMs) return { ...peer };
  if (!keepsSecrets(card.identity) || !keepsSecrets(card.fallback)) {
    throw malformed("a device announced keys that keep nothing secret");
  }
  if (peer) {
    const isSame = card.identity === peer.card.identity;
    return { ...peer, card, sessions: isSame ? peer.sessions : begun(post, card, peer.sessions) };
  }
  const rivals = rivalsOf(post, card);
  const isOldest = rivals.every((rival) => card.timeMs <= rival.timeMs);
  if (rivals.length >= DEVICES_PER_ACCOUNT_MAX && isOldest) {
    throw notPermitted(`The account has ${DEVICES_PER_ACCOUNT_MAX} newer devices in this group.`);
  }
  return { card, sessions: [], heardMs: 0 };
}

/** Keeps what `peerOf` gave, and what `readLetter` made of a letter sealed at `timeMs`. */
export function remember(post: Post, peer: Peer, opened: Opened | null, timeMs: number): void {
  if (opened) {
    peer.sessions = opened.sessions;
    peer.heardMs = Math.max(peer.heardMs, timeMs);
    if (opened.isFirst) post.renewals = 2; // this fallback key, and then the memory of it
  }
  post.peers.set(peer.card.key, peer);
  for (const rival of rivalsOf(post, peer.card).slice(0, 1 - DEVICES_PER_ACCOUNT_MAX)) {
    post.peers.delete(rival.key);
  }
}

/** A letter did not open. If it is none that was read before, this device has to begin anew. */
export function miss(post: Post, peer: Peer, timeMs: number): void {
  if (timeMs > Math.max(peer.heardMs, post.begunMs)) post.hasMissed = true;
}

/** A letter's content, and a slot for each of these peers. */
export function writeLetter(
  post: Post,
  payload: Keys | Words,
  peers: Peer[],
): { content: Uint8Array; slots: Slot[] } {
  const key = randomBytes(KEY_BYTES);
  const content = encrypt(key, pack(NOTE, { content: payload }));
  const opening = concat([key, cidBytes(idOf(content))]);
  const slots = peers.map((peer) => {
    const [first = ratchets.beginSession(post.identity, peer.card), ...others] = peer.sessions;
    const { session, kind, message } = ratchets.write(first, opening);
    peer.sessions = [session, ...others];
    return { device: slotName(peer.card.key), kind, message };
  });
  return { content, slots };
}

/** What a letter of `peer` says by this slot; null if it does not open, or did before. */
export function readLetter(post: Post, peer: Peer, slot: Slot, content: Uint8Array): Opened | null {
  const read = openSlot(post, peer, slot);
  if (read === null) return null;
  if (hex(read.plain.subarray(KEY_BYTES)) !== hex(cidBytes(idOf(content)))) {
    throw unreadable("its content was exchanged on its way");
  }
  const others = peer.sessions.filter((session) => session !== read.before);
  return {
    content: unpack(NOTE, decrypt(read.plain.subarray(0, KEY_BYTES), content)).content,
    sessions: [read.session, ...others].slice(0, SESSIONS_PER_DEVICE_MAX),
    isFirst: read.before === null,
  };
}

/** Replaces keys if that is due; whether others have to be told. */
export function renew(post: Post, nowMs: number): boolean {
  if (post.hasMissed && nowMs - post.begunMs >= ANEW_MS_MIN) {
    Object.assign(post, newPost(nowMs, post.peers));
    for (const peer of post.peers.values()) {
      if (peer.sessions.length > 0) peer.sessions = begun(post, peer.card, peer.sessions);
    }
    return true;
  }
  if (post.renewals === 0 || nowMs - post.renewedMs < FALLBACK_MS_MAX) return false;
  post.identity = ratchets.renewFallback(post.identity);
  post.renewedMs = nowMs;
  post.renewals -= 1;
  return true;
}

/** What a slot says, and the session that opened it as it was `before`: null for a new one. */
function openSlot(
  post: Post,
  peer: Peer,
  slot: Slot,
): (ratchets.Read & { before: string | null }) | null {
  for (const before of peer.sessions) {
    const read = ratchets.read(before, slot);
    if (read) return { ...read, before };
    if (ratchets.isOf(before, slot)) return null; // read before
  }
  const read = ratchets.acceptSession(post.identity, peer.card.identity, slot);
  return read && { ...read, before: null };
}

/** `sessions`, with a new one to the device of `card` in front. */
function begun(post: Post, card: Card, sessions: string[]): string[] {
  const fresh = ratchets.beginSession(post.identity, card);
  return [fresh, ...sessions].slice(0, SESSIONS_PER_DEVICE_MAX);
}

/** The cards of the other devices of a card's account, the one heard of longest ago first. */
function rivalsOf(post: Post, card: Card): Card[] {
  return [...post.peers.values()]
    .map((peer) => peer.card)
    .filter((other) => other.account === card.account && other.key !== card.key)
    .sort((left, right) => left.timeMs - right.timeMs || (left.key < right.key ? -1 : 1));
}
