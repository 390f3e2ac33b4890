// A device in private groups, as `chat.private.device`: without I/O and without a clock.
//
// What a method changes in the `Memory` has to be stored before anything goes out that it returned:
// otherwise a device that is closed in between would use keys twice. Methods throw `Refused`.

import type { PrivateBody } from "../chat/bodies.ts";
import { concat, hex, unhex } from "../codec.ts";
import { forgetOldest } from "./bounded.ts";
import { KEY_BYTES, randomBytes } from "./cipher.ts";
import type { Credentials } from "./credentials.ts";
import { unknownGroup } from "./faults.ts";
import { belongs, type Group, groupOf, roomsOf, type Said } from "./group.ts";
import { Listener } from "./listening.ts";
import { inboxOf, type Outgoing, roomId, uncover } from "./rooms.ts";
import { type Advance, checkName, type Invitation, NAME_BYTES_MAX, type Sealed } from "./shapes.ts";
import { Speaker } from "./speaking.ts";
import { Tender } from "./tending.ts";

const INVITATIONS_ITEMS_MAX = 64; // more unanswered ones: the oldest is forgotten
const ADVANCES_ITEMS_MAX = 32; // more sessions in one of those: the first is asked for later
const LEFT_ITEMS_MAX = 256; // more groups that were left: an old invitation may turn up again
const GROUP_BYTES = 12; // of a group's id, behind its owner

/** All that a device remembers, by the ids of groups. */
export interface Memory {
  groups: Map<string, Group>;
  invitations: Map<string, Invitation>;
  /** The count of the ticket with which it left or declined. */
  left: Map<string, number>;
  /** Keys to what was said where it is invited. */
  advances: Map<string, Advance[]>;
}

export function newMemory(): Memory {
  return { groups: new Map(), invitations: new Map(), left: new Map(), advances: new Map() };
}

export class Device {
  readonly inbox: string;
  readonly #me: Credentials;
  readonly #memory: Memory;
  readonly #inboxSeed: Uint8Array;

  constructor(me: Credentials, memory: Memory) {
    this.#me = me;
    this.#memory = memory;
    this.#inboxSeed = inboxOf(me.network, me.key);
    this.inbox = roomId(this.#inboxSeed);
  }

  /** The rooms whose messages it wants: the inbox, where groups talk, and where they did. */
  get rooms(): string[] {
    const groups = [...this.#memory.groups.values()].reverse();
    const rooms = [...groups.map((one) => one.room), ...groups.flatMap((one) => one.former)];
    return [this.inbox, ...rooms.map((room) => room.id)];
  }

  group(id: string): Group {
    const group = this.#memory.groups.get(id);
    if (group === undefined) throw unknownGroup();
    return group;
  }

  /** A group of one's own; its id. For two people it has no name. */
  found(name: string, nowMs: number): string {
    if (name) checkName(name, NAME_BYTES_MAX);
    const { account, key } = this.#me;
    const group = hex(concat([unhex(account), randomBytes(GROUP_BYTES)]));
    const ticket = this.#me.signTicket(group, account, 1);
    const room = { seed: randomBytes(KEY_BYTES), generation: 0, madeMs: nowMs };
    const members = [{ account, count: 1 }];
    const fields = { group, name, sinceMs: nowMs, ...room, members, ticket, account, key };
    this.#memory.groups.set(group, groupOf(fields, nowMs));
    return group;
  }

  /** Has an account in a group, by the chat keys of its devices; `tend` calls them. */
  invite(group: string, account: string, devices: string[], nowMs: number): void {
    new Tender(this.#me, this.group(group), nowMs).invite(account, devices);
  }

  /** Has an account out of a group; `tend` moves the group to another room. */
  remove(group: string, account: string, nowMs: number): void {
    new Tender(this.#me, this.group(group), nowMs).remove(account);
  }

  /** Accepts an invitation; `tend` says hello. Then feed what nodes keep of the group's room. */
  join(id: string, nowMs: number): void {
    const { invitations, groups, advances } = this.#memory;
    const invitation = invitations.get(id);
    if (invitation === undefined) throw unknownGroup();
    groups.set(id, groupOf(invitation, nowMs));
    for (const advance of advances.get(id) ?? []) this.#readAdvance(advance, nowMs);
    invitations.delete(id);
    advances.delete(id);
  }

  /** Forgets an invitation, and those that repeat it. Nobody is told. */
  decline(id: string): void {
    const invitation = this.#memory.invitations.get(id);
    if (invitation) this.#forget(id, invitation.ticket.count);
  }

  /** Goes with all devices of the account, and forgets the group with all its keys. */
  leave(id: string, nowMs: number): Outgoing {
    const group = this.group(id);
    this.#forget(id, group.ticket.count);
    return new Speaker(this.#me, group, nowMs).leave();
  }

  /** What its author sees of a message, and what goes out. It ends at `untilMs`, unless that is 0. */
  say(id: string, body: PrivateBody, nowMs: number, untilMs = 0): ReturnType<Speaker["say"]> {
    return new Speaker(this.#me, this.group(id), nowMs).say(body, untilMs);
  }

  /**
   * Learns from a sealed message of any room, any number of times, best in the order of their
   * times. After E807 somebody may have got a key lately: look it up and try again.
   */
  receive({ room: id, payload, timeMs }: Sealed, nowMs: number): Said[] {
    const { network, account } = this.#me;
    if (id === this.inbox) {
      const mail = this.#me.unseal(uncover(network, this.#inboxSeed, payload), timeMs);
      if (mail === null) return []; // for somebody else
      if ("start" in mail) return this.#readAdvance(mail, nowMs);
      this.#readInvitation(mail, nowMs);
      return [];
    }
    for (const group of this.#memory.groups.values()) {
      const room = roomsOf(group).find((known) => known.id === id);
      if (room === undefined) continue;
      const content = uncover(network, room.seed, payload);
      const messages = new Listener(this.#me, group, nowMs).read(room, content, timeMs);
      if (!belongs(group, account)) this.#forget(group.id, group.ticket.count);
      return messages;
    }
    return [];
  }

  /** All that there is to send. Call it after whatever changes a group, and every minute. */
  tend(nowMs: number): Outgoing[] {
    const groups = [...this.#memory.groups.values()];
    return groups.flatMap((group) => [...new Tender(this.#me, group, nowMs).tend()]);
  }

  #readInvitation(invitation: Invitation, nowMs: number): void {
    const [{ groups, invitations, left }, id] = [this.#memory, invitation.group];
    const group = groups.get(id);
    if (group) {
      new Listener(this.#me, group, nowMs).follow(invitation);
      return;
    }
    if (invitation.ticket.count <= (left.get(id) ?? 0)) return; // from before it left
    if (invitation.generation <= (invitations.get(id)?.generation ?? -1)) return;
    invitations.set(id, invitation);
    forgetOldest(invitations, INVITATIONS_ITEMS_MAX);
  }

  /** Keeps keys until this device joins the group. */
  #readAdvance(advance: Advance, nowMs: number): Said[] {
    const [{ groups, advances }, { group: id, account, key, start }] = [this.#memory, advance];
    const group = groups.get(id);
    if (group) return new Listener(this.#me, group, nowMs).learn({ account, key, start });
    const others = advances.get(id)?.filter((known) => hex(known.start) !== hex(start)) ?? [];
    advances.delete(id);
    advances.set(id, [...others, advance].slice(-ADVANCES_ITEMS_MAX));
    forgetOldest(advances, INVITATIONS_ITEMS_MAX);
    return [];
  }

  #forget(id: string, count: number): void {
    const { groups, invitations, advances, left } = this.#memory;
    for (const kept of [groups, invitations, advances]) kept.delete(id);
    left.set(id, count);
    forgetOldest(left, LEFT_ITEMS_MAX);
  }
}
