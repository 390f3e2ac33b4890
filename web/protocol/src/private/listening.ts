// What a device learns from others in one of its groups, as `chat.private._listening`.
// All checks come first: what throws has changed nothing.

import { Refused } from "../refused.ts";
import type { Credentials } from "./credentials.ts";
import { groupFull, notPermitted, unreadable } from "./faults.ts";
import type { Group, Room, Said } from "./group.ts";
import {
  belonged,
  belongs,
  CALL_MS_MIN,
  callAll,
  callOf,
  checkWords,
  countIn,
  enter,
  forgetRevoked,
  learnCount,
  roomOf,
  roomsOf,
  saidIn,
} from "./group.ts";
import { unpack } from "./layout.ts";
import { miss, peerOf, readLetter, remember, slotName } from "./letters.ts";
import { understand } from "./ratchets.ts";
import { hasEnded } from "./rooms.ts";
import type { Card, Invitation, Letter, Speech } from "./shapes.ts";
import { ACCOUNTS_ITEMS_MAX, idOf, PAYLOAD, WORDS } from "./shapes.ts";
import { hold, keepSession, release, type Session } from "./voices.ts";

const ANSWERS_ITEMS_MAX = 256; // more questions for keys at once: the rest has to ask again
const FOLLOWING_MS_MAX = 600_000; // so long after a group moved it may still talk where it was
const LATE_ITEMS_MAX = 8; // more messages without keys in such a room: they are passed over
const CARD_AHEAD_MS_MAX = 60_000; // cards from further in the future: E809

/** This device, `me`, in a group at one instant. */
export class Listener {
  readonly #me: Credentials;
  readonly #group: Group;
  readonly #nowMs: number;

  constructor(me: Credentials, group: Group, nowMs: number) {
    this.#me = me;
    this.#group = group;
    this.#nowMs = nowMs;
  }

  /** Learns from a message of one of the group's rooms, sealed at `timeMs`. Throws `Refused`. */
  read(room: Room, payload: Uint8Array, timeMs: number): Said[] {
    const { content } = unpack(PAYLOAD, payload);
    if (content.type === "letter") return this.#readLetter(room, content, timeMs);
    return this.#hear(room, content, timeMs);
  }

  /**
   * Learns from an invitation that the group moved, or who belongs. The device that made the room
   * has called all that it knew; another one of the owner calls the rest.
   */
  follow(invitation: Invitation): void {
    const [group, room, nowMs] = [this.#group, roomOf(invitation), this.#nowMs];
    for (const { account, count } of invitation.members) learnCount(group, account, count);
    if (!enter(group, room)) return;
    group.ticket = invitation.ticket;
    forgetRevoked(group, this.#me.authorize, nowMs);
    if (this.#me.account === group.owner) callAll(group, nowMs);
    for (const call of group.calls.values()) {
      call.times = countIn(room.told, call.account) % 2;
      call.sentMs = nowMs;
    }
  }

  /** Keeps keys, and hears what has waited for them. */
  learn(session: Omit<Session, "accounts">): Said[] {
    const { voices } = this.#group;
    const id = keepSession(voices, this.#me.network, { ...session, accounts: [] });
    return (id === null ? [] : release(voices, id)).flatMap((held) => {
      const room = roomsOf(this.#group).find((known) => known.id === held.room);
      try {
        return room ? this.#hear(room, held.speech, held.timeMs) : [];
      } catch (error) {
        if (error instanceof Refused) return []; // somebody made it up
        throw error;
      }
    });
  }

  #readLetter(room: Room, letter: Letter, timeMs: number): Said[] {
    const [group, { card }] = [this.#group, letter];
    const { account, key } = card;
    if (key === this.#me.key) return [];
    this.#checkCard(room, card, timeMs);
    const peer = peerOf(group.post, card);
    const slot = letter.slots.find(({ device }) => device === slotName(this.#me.key));
    const opened = slot ? readLetter(group.post, peer, slot, letter.content) : null;
    const content = opened?.content;
    if (content?.type === "words") checkWords(group, account, key, content);
    // From here on nothing is refused.
    learnCount(group, account, card.ticket.count);
    this.#answer(card, letter.lacks);
    remember(group.post, peer, opened, timeMs);
    if (slot && !opened) miss(group.post, peer, timeMs);
    this.#notice(room, card, timeMs);
    const messages =
      content?.type === "keys" ? this.learn({ account, key, start: content.start }) : [];
    if (content?.type === "words" && !hasEnded(content, this.#nowMs)) {
      messages.push(
        saidIn(group, { cid: idOf(letter.content), account, sealedMs: timeMs }, content),
      );
    }
    if (card.leaves) learnCount(group, account, card.ticket.count + 1);
    return messages;
  }

  #hear(room: Room, speech: Speech, timeMs: number): Said[] {
    const group = this.#group;
    const session = group.voices.sessions.get(speech.session);
    if (session === undefined) {
      const isExpected = timeMs >= group.sinceMs && !this.#isSuspicious(room, timeMs);
      if (isExpected) hold(group.voices, { speech, room: room.id, timeMs }, this.#nowMs);
      return [];
    }
    const { account, key } = session;
    this.#me.checkKey(account, key, timeMs);
    if (!belonged(group, account, room, timeMs)) {
      throw notPermitted("The author does not belong to the group.");
    }
    const plain = understand(session.start, speech.message);
    if (plain === null) throw unreadable("it does not belong to the session that it names");
    const words = unpack(WORDS, plain);
    checkWords(group, account, key, words);
    this.#notice(room, session, timeMs);
    if (hasEnded(words, this.#nowMs)) return [];
    return [saidIn(group, { cid: idOf(speech.message), account, sealedMs: timeMs }, words)];
  }

  /**
   * Has keys sent to a device that asks for them, if they are for its account. Who has just come
   * need not ask for those to what this device said last.
   */
  #answer(card: Card, lacks: string[]): void {
    const { post, voices, answers } = this.#group;
    const known = post.peers.get(card.key);
    if (known && card.timeMs <= known.card.timeMs) return; // not again
    const wanted = !known && voices.speaking ? [voices.speaking.session, ...lacks] : lacks;
    for (const id of wanted.slice(0, ANSWERS_ITEMS_MAX - answers.length)) {
      const session = voices.sessions.get(id);
      const isOwed = session?.key === this.#me.key && session.accounts.includes(card.account);
      const isNoted = answers.some((one) => one.session === id && one.device === card.key);
      if (isOwed && !isNoted) answers.push({ session: id, device: card.key });
    }
  }

  /** Stops calling a device that has come; calls one that still talks where the group was. */
  #notice(room: Room, { account, key }: Pick<Card, "account" | "key">, timeMs: number): void {
    const [me, group] = [this.#me, this.#group];
    if (room === group.room) group.calls.delete(key);
    const isOurs = [group.owner, account].includes(me.account) && key !== me.key;
    if (this.#isLate(room, timeMs) && isOurs && belongs(group, account)) {
      const call = callOf(group, key, account, group.sinceMs);
      if (this.#nowMs - call.sentMs >= CALL_MS_MIN) call.times = 0;
    }
  }

  /** Whether the group had long left the room. */
  #isLate(room: Room, timeMs: number): boolean {
    const present = this.#group.room;
    return room !== present && timeMs > present.madeMs + FOLLOWING_MS_MAX;
  }

  /** Whether a message without keys may be made up, by who was removed, to have us ask. */
  #isSuspicious(room: Room, timeMs: number): boolean {
    const others = [...this.#group.voices.waiting.values()].filter((held) => held.room === room.id);
    return this.#isLate(room, timeMs) && others.length >= LATE_ITEMS_MAX;
  }

  #checkCard(room: Room, card: Card, timeMs: number): void {
    const [group, { account, ticket }] = [this.#group, card];
    this.#me.checkCard(group.id, card, timeMs);
    if (card.timeMs > timeMs + CARD_AHEAD_MS_MAX) {
      throw new Refused("E809", "The card of a device is from the future.", "set its clock");
    }
    if (ticket.count > countIn(group.members, account)) {
      this.#me.checkTicket(group.id, account, ticket, timeMs);
      if (!group.members.has(account) && group.members.size >= ACCOUNTS_ITEMS_MAX) {
        throw groupFull(`${ACCOUNTS_ITEMS_MAX} accounts have been in this group already.`);
      }
    } else if (!belonged(group, account, room, timeMs)) {
      throw notPermitted("The author did not belong to the group.");
    }
  }
}
