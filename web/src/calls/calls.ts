// The calls in all private rooms of a device. A room has one call, and a device is in one at most.

import { every } from "@outcry/protocol";
import type { Messenger, Said, Talk } from "@outcry/protocol/private";
import { signal } from "@preact/signals";
import { notifyError } from "../app/notices.ts";
import { Call } from "./call.ts";
import type { Tracks } from "./link.ts";
import { PEOPLE_MAX, Roster } from "./roster.ts";
import {
  byArrival,
  type CallSignal,
  packSignal,
  readSignal,
  type Seat,
  SIGNAL_BYTES_MAX,
} from "./signals.ts";
import { t } from "./texts.ts";

const REVIEW_MS = 2_000; // between two looks for seats that have fallen silent

/** A room with its call; without `seats` it has none. If it rings, there is a `caller`. */
export interface CallRoom {
  talk: Talk;
  seats: Seat[];
  caller?: Seat;
}

/** What somebody joins. They leave again if `peopleMax` others turn out to have come before. */
export type Terms = Pick<Seat, "starter" | "isVideo"> & { peopleMax: number };

export class Calls {
  readonly account: string;
  readonly rooms = signal(new Map<string, CallRoom>());
  readonly active = signal<Call | null>(null);
  /** The talk for which the dialog before a call is open. */
  readonly proposed = signal<string | null>(null);
  readonly #messenger: Messenger;
  readonly #rosters = new Map<string, Roster>();
  readonly #openedMs = Date.now();
  readonly #stopReviews = every(REVIEW_MS, () => this.#review());
  #talks: Talk[] = [];
  #peopleMax = PEOPLE_MAX;

  constructor(messenger: Messenger) {
    this.account = messenger.account;
    this.#messenger = messenger;
  }

  /** Takes the present talks. Who is no longer a member drops out of a call. */
  follow(talks: Talk[]): void {
    this.#talks = talks;
    this.#review();
  }

  /** Takes signals that were read together, and only then shows what follows from them. */
  async hear(messages: Said[]): Promise<void> {
    const signals = await Promise.all(
      messages.map(({ body }) => (body.type === "signal" ? readSignal(body.data) : null)),
    );
    const current = messages.flatMap(({ group, account, timeMs }, at) => {
      const [talk, heard] = [this.#talks.find(({ groups }) => groups.includes(group)), signals[at]];
      const isSeated = talk && heard && this.#roster(talk.id).hear(account, heard, timeMs);
      return isSeated ? [{ talk, account, heard }] : [];
    });
    this.#review();
    const call = this.active.peek();
    for (const one of current) if (one.talk.id === call?.talk) call.hear(one.account, one.heard);
  }

  /** Starts or joins the call of a talk. From here on, its members can see the IP address. */
  join(talk: string, { peopleMax, ...terms }: Terms, tracks: Tracks): void {
    this.leave();
    const sinceMs = this.#roster(talk).nextMs(Date.now());
    const seat = { ...terms, account: this.account, sinceMs };
    this.#peopleMax = peopleMax;
    this.active.value = new Call(talk, seat, tracks, (said) => this.#send(talk, said));
    this.#review();
  }

  decline(talk: string): void {
    this.#roster(talk).decline();
    this.#review();
  }

  leave(): void {
    this.active.peek()?.end();
    this.active.value = null;
    this.#review();
  }

  close(): void {
    this.#stopReviews();
    this.follow([]);
  }

  async #send(talk: string, said: CallSignal): Promise<void> {
    this.#roster(talk).hear(this.account, said, Date.now());
    const data = await packSignal(said);
    if (data.length > SIGNAL_BYTES_MAX) throw new Error(t("calls.tooManyAddresses"));
    await this.#messenger.say(talk, { type: "signal", data });
  }

  #roster(talk: string): Roster {
    const roster = this.#rosters.get(talk) ?? new Roster();
    this.#rosters.set(talk, roster);
    return roster;
  }

  #review(): void {
    const [call, nowMs, rooms] = [this.active.peek(), Date.now(), new Map<string, CallRoom>()];
    for (const talk of this.#talks) {
      const roster = this.#roster(talk.id);
      const seats = roster.seats(talk.members, nowMs, call?.talk === talk.id ? call.connected : []);
      const caller = roster.caller(talk.members, this.account, this.#openedMs, nowMs);
      rooms.set(talk.id, { talk, seats, caller });
    }
    for (const talk of this.#rosters.keys()) if (!rooms.has(talk)) this.#rosters.delete(talk);
    this.rooms.value = rooms;
    try {
      call?.connect(this.#othersIn(call, rooms.get(call.talk)));
    } catch (error) {
      notifyError(error);
      this.leave();
    }
  }

  /** The seats to connect to. Throws if this device has no place in the call any more. */
  #othersIn({ seat }: Call, room?: CallRoom): Seat[] {
    if (!room?.talk.members.includes(this.account)) throw new Error(t("calls.ended.closed"));
    const own = room.seats.find(({ account }) => account === this.account);
    if (own && own.sinceMs > seat.sinceMs) throw new Error(t("calls.ended.elsewhere"));
    const others = room.seats.filter((other) => other !== own);
    const earlier = others.filter((other) => byArrival(other, seat) < 0);
    if (earlier.length >= this.#peopleMax) throw new Error(t("calls.ended.full"));
    return others.slice(0, PEOPLE_MAX - 1);
  }
}
