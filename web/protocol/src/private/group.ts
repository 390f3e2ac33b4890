// What a device knows of one group, as `chat.private._group`; plain data, so it can be stored.
// Who belongs is a count for each account, odd for those who do; the highest count holds. A group
// talks in its newest room: when somebody goes, a device of the owner makes another one.

import { checkBody, type PrivateBody } from "../chat/bodies.ts";
import { byPlace, type Heard } from "../chat/timeline.ts";
import { type Authorize, ownerOf } from "./credentials.ts";
import { notPermitted, unreadable } from "./faults.ts";
import { newPost, type Post } from "./letters.ts";
import { roomId } from "./rooms.ts";
import type { Invitation, Ticket, Words } from "./shapes.ts";
import { ACCOUNTS_ITEMS_MAX, checkName, FILE_NAME_BYTES_MAX, HEADS_ITEMS_MAX } from "./shapes.ts";
import type { Voices } from "./voices.ts";

export const CALL_MS_MIN = 3_600_000; // so long a device has time to come; 24 times as long next
const FORMER_ITEMS_MAX = 15; // more rooms: the oldest is forgotten, and what still stands there
const RECENT_ITEMS_MAX = 64; // more messages: the oldest is not asked whether somebody follows it

/** A room of a group. Who was called there was `told` the counts of all accounts then. */
export interface Room {
  id: string;
  seed: Uint8Array;
  generation: number;
  madeMs: number;
  told: Map<string, number>;
}

/** A device that shall come; it was invited so many `times`. Its account belongs since `sinceMs`. */
export interface Call {
  account: string;
  sinceMs: number;
  times: number;
  sentMs: number;
}

export interface Group {
  id: string;
  /** Empty for direct messages. */
  name: string;
  owner: string;
  /** Of what was said before, this device expects no keys. */
  sinceMs: number;
  ticket: Ticket;
  members: Map<string, number>;
  /** Where it talks now, and where it did before, the oldest first. */
  room: Room;
  former: Room[];
  post: Post;
  voices: Voices;
  calls: Map<string, Call>;
  /** Messages lately said, the oldest first, and those that their authors had seen. */
  recent: { cid: string; timeMs: number; heads: string[] }[];
  /** Sessions of this device that others asked for. */
  answers: { session: string; device: string }[];
  /** The room where this device last said hello. */
  greeted: string;
  /** Since then, unless it is 0, somebody knows the present room who must not. */
  alarmMs: number;
}

/** Somebody said something. Unless `readMs` is 0, it ends so long after it was read. */
export interface Said extends Heard {
  group: string;
  readMs: number;
  heads: string[];
}

/** A group as an invitation tells it; its founder makes up one. */
export function groupOf(invitation: Omit<Invitation, "signature">, nowMs: number): Group {
  const room = roomOf(invitation);
  return {
    id: invitation.group,
    name: invitation.name,
    owner: ownerOf(invitation.group),
    sinceMs: invitation.sinceMs,
    ticket: invitation.ticket,
    members: new Map(room.told),
    room,
    former: [],
    post: newPost(nowMs),
    voices: { speaking: null, sessions: new Map(), waiting: new Map() },
    calls: new Map(),
    recent: [],
    answers: [],
    greeted: "",
    alarmMs: 0,
  };
}

export function roomOf({ seed, generation, madeMs, members }: Omit<Invitation, "signature">): Room {
  const counts = new Map(members.map(({ account, count }) => [account, count]));
  return { id: roomId(seed), seed, generation, madeMs, told: counts };
}

export function roomsOf(group: Group): Room[] {
  return [...group.former, group.room];
}

/** Learns of a room; whether the group talks there from now on. */
export function enter(group: Group, room: Room): boolean {
  if (roomsOf(group).some((known) => known.id === room.id)) return false;
  const isNewest = bySuccession(room, group.room) > 0;
  const former = [...group.former, isNewest ? group.room : room];
  group.former = former.sort(bySuccession).slice(-FORMER_ITEMS_MAX);
  if (isNewest) group.room = room;
  return isNewest;
}

/** Rooms in this order replace each other. */
function bySuccession(left: Room, right: Room): number {
  return (
    left.generation - right.generation || Number(left.id > right.id) - Number(left.id < right.id)
  );
}

// ---- who belongs ------------------------------------------------------------------------------

/** How often an account came and went, by `group.members` or `room.told`. */
export function countIn(counts: Map<string, number>, account: string): number {
  return counts.get(account) ?? 0;
}

export function belongs(group: Group, account: string): boolean {
  return countIn(group.members, account) % 2 === 1;
}

/** Who belongs, ascending. */
export function accountsOf(group: Group): string[] {
  return [...group.members.keys()].filter((account) => belongs(group, account)).sort();
}

/** Whether an account belongs, or did when the group was still in `room` at that time. */
export function belonged(group: Group, account: string, room: Room, timeMs: number): boolean {
  if (belongs(group, account)) return true;
  const without = roomsOf(group).find((later) => {
    const count = countIn(later.told, account);
    return bySuccession(later, room) > 0 && count > countIn(room.told, account) && count % 2 === 0;
  });
  return without !== undefined && timeMs <= without.madeMs;
}

/** Learns that an account came or went for the `count`-th time. */
export function learnCount(group: Group, account: string, count: number): void {
  const known = countIn(group.members, account);
  const isFull = known === 0 && group.members.size >= ACCOUNTS_ITEMS_MAX;
  if (count > known && !isFull) group.members.set(account, count);
}

/** Devices of members whose keys are no longer their accounts'. */
export function revoked(group: Group, authorize: Authorize, nowMs: number): string[] {
  return [...group.post.peers.values()]
    .map((peer) => peer.card)
    .filter(
      ({ account, key }) => belongs(group, account) && authorize(account, key, nowMs) === false,
    )
    .map((card) => card.key);
}

/** Has nothing more to do with those devices; what they said stays readable. */
export function forgetRevoked(group: Group, authorize: Authorize, nowMs: number): void {
  for (const device of revoked(group, authorize, nowMs)) {
    group.post.peers.delete(device);
    group.calls.delete(device);
  }
}

/** The call of a device, which is made if there is none. */
export function callOf(group: Group, device: string, account: string, sinceMs: number): Call {
  const call = group.calls.get(device) ?? { account, sinceMs, times: 0, sentMs: 0 };
  group.calls.set(device, call);
  return call;
}

/** Has every device that is known invited to the present room. */
export function callAll(group: Group, nowMs: number): void {
  for (const [device, peer] of group.post.peers) callOf(group, device, peer.card.account, nowMs);
  for (const call of group.calls.values()) call.times = 0;
}

// ---- what is said -----------------------------------------------------------------------------

export function isPassing(body: PrivateBody): boolean {
  return body.type === "typing" || body.type === "seen" || body.type === "signal";
}

/** Whether the device `key` of an account may say that. Throws `Refused`. */
export function checkWords(group: Group, account: string, key: string, words: Words): void {
  const { author, body } = words;
  if (author !== key) throw unreadable("its author is not the one that it names");
  if (body.type === "attach") checkName(body.name, FILE_NAME_BYTES_MAX);
  else checkBody(body);
  if (["pin", "hide", "ban"].includes(body.type) && account !== group.owner) {
    throw notPermitted("Only the group's founder may pin, hide and ban.");
  }
}

/** What was said in a message sealed at `sealedMs`: in any order, any number of times. */
export function saidIn(
  group: Group,
  message: { cid: string; account: string; sealedMs: number },
  { timeMs: claimedMs, untilMs, readMs, heads, body }: Words,
): Said {
  const { cid, account } = message;
  const timeMs = Math.min(claimedMs, message.sealedMs);
  if (!isPassing(body)) {
    const others = group.recent.filter((one) => one.cid !== cid);
    group.recent = [...others, { cid, timeMs, heads }].sort(byPlace).slice(-RECENT_ITEMS_MAX);
  }
  return { group: group.id, cid, account, timeMs, untilMs, readMs, heads, body };
}

/** The newest messages that no other one follows, for the next one to follow. */
export function headsOf(group: Group): string[] {
  const followed = new Set(group.recent.flatMap((one) => one.heads));
  const loose = group.recent.map((one) => one.cid).filter((cid) => !followed.has(cid));
  return loose.slice(-HEADS_ITEMS_MAX);
}
