// A device at work: what it learns and does is stored before anything of it is shown or sent.
//
//   await keeper.change((nowMs) => keeper.device.invite(group, account, keys, nowMs));
//
// Everything that touches the state takes its turn. If the state cannot be stored, the keeper ends:
// another one begins from what was stored last, of which nothing can have gone out twice.

import { isRefused, Refused } from "../refused.ts";
import type { SealedView } from "../views.ts";
import { breathe, every } from "../waiting.ts";
import { forgetOldest } from "./bounded.ts";
import { Credentials, type Identity } from "./credentials.ts";
import { Device } from "./device.ts";
import { KEY_NOT_AUTHORIZED } from "./faults.ts";
import { accountsOf, type Said } from "./group.ts";
import { keep, sweep } from "./history.ts";
import { type AskKeys, Keys } from "./keys.ts";
import { deliver } from "./outbox.ts";
import type { Outgoing } from "./rooms.ts";
import type { Sealed } from "./shapes.ts";
import type { Stamper } from "./stamps.ts";
import { lockState, type State, type Store } from "./state.ts";
import { invitedIn, talkOf } from "./talks.ts";
import { admitted, Following, type Traffic } from "./traffic.ts";

const TEND_MS = 60_000; // between two looks at what there is to do
const RETRY_MS = 5_000; // until what could not be sent or read is tried again
const READ_AGAIN_MS = 600_000; // so much later than others a message may reach a node
const SEEN_ITEMS_MAX = 16_384; // more messages: what was read first may be read again
const UNASKED_ITEMS_MAX = 4; // more groups with one account: its invitations wait for an answer
const BUSY_MS_MAX = 8; // then others get the thread

/** What a device needs from its surroundings, and tells them. */
export interface Surroundings {
  store: Store;
  traffic: Traffic;
  askKeys: AskKeys;
  stamper: Stamper;
  /** The state was stored, or `trouble` has changed. */
  onChange(): void;
  /** Signals of calls, all that were read together. They are not stored, and may come again. */
  onSignals?(signals: Said[]): void;
  /** The state could not be stored, and the keeper has ended. */
  onEnd(error: unknown): void;
}

export class Keeper {
  readonly state: State;
  readonly me: Credentials;
  readonly device: Device;
  readonly keys: Keys;
  /** Why messages are not sent or not read at present; both are tried again. */
  readonly trouble: { sending: unknown; reading: unknown } = { sending: null, reading: null };
  readonly #identity: Identity;
  readonly #around: Surroundings;
  readonly #following: Following;
  readonly #seen = new Set<string>();
  /** Rooms in which something may have been missed, and those to be read again in a minute. */
  readonly #stale = new Set<string>();
  readonly #doubtful = new Set<string>();
  readonly #stops: (() => void)[] = [];
  readonly #signals: Said[] = [];
  #turn: Promise<unknown> = Promise.resolve();
  #sweeping: ReturnType<typeof setTimeout> | undefined;
  #isSending = false;
  #isClosed = false;

  constructor(identity: Identity, state: State, around: Surroundings) {
    this.state = state;
    this.keys = new Keys(state.keys, around.askKeys);
    this.me = new Credentials(identity, this.keys.authorize);
    this.device = new Device(this.me, state.memory);
    this.#identity = identity;
    this.#around = around;
    this.#following = new Following((room) =>
      around.traffic.follow(room, (shown) => this.#hear(room, shown)),
    );
  }

  /** From now on it works by itself. First of all it learns what it missed, and who may read. */
  begin(): void {
    sweep(this.state.history, this.state.memory.groups, Date.now());
    void this.#tend();
    const retry = () => {
      if (this.trouble.reading) void this.#tend();
      if (this.trouble.sending) void this.#send();
    };
    this.#stops.push(
      every(TEND_MS, () => void this.#tend()),
      every(RETRY_MS, retry),
    );
  }

  /** Ends all work; settles when nothing is being stored any more. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#following.only([]);
    clearTimeout(this.#sweeping);
    for (const stop of this.#stops) stop();
    await this.#turn;
  }

  /** Has all stored that `work` does with the state; then sends what there is to send. */
  change<T>(work: (nowMs: number) => T): Promise<T> {
    return this.#inTurn(async () => {
      const result = work(Date.now());
      await this.#store();
      return result;
    });
  }

  /** To be called in the `work` of a change. */
  send(outgoing: Outgoing[], timeMs: number): void {
    this.state.outbox.push(...outgoing.map((one) => ({ ...one, timeMs })));
  }

  #inTurn<T>(work: () => T | Promise<T>): Promise<T> {
    const done = this.#turn.then(() => {
      if (!this.#isClosed) return work();
      throw new Refused("E468", "Private rooms were closed here.", "open them again");
    });
    this.#turn = done.catch(() => {}); // the caller hears of it
    return done;
  }

  // ---- what comes -------------------------------------------------------------------------------

  /** Reads the rooms that the device has not read yet. If that fails, it is tried again later. */
  meet(): Promise<void> {
    return this.#reading(async () => {});
  }

  #hear(room: string, shown: SealedView[] | null): void {
    if (shown === null) this.#stale.add(room);
    void this.#reading(() => this.#take(shown ?? []));
  }

  /** The work that a device has every minute. */
  #tend(): Promise<void> {
    for (const room of this.device.rooms) {
      if (this.#doubtful.delete(room) || !this.#following.has(room)) this.#stale.add(room);
    }
    const members = [...this.state.memory.groups.values()].flatMap(accountsOf);
    return this.#reading(() => this.keys.renew([this.me.account, ...members]));
  }

  /** Does `work`, reads the rooms that need it, and stores it all, whatever has failed. */
  async #reading(work: () => Promise<unknown>): Promise<void> {
    const read = async () => {
      this.trouble.reading = null;
      await work().catch((error) => this.#miss([], error));
      for (let rooms = this.#due(); rooms.length > 0; rooms = this.#due()) {
        await this.#catchUp(rooms).catch((error) => this.#miss(rooms, error));
        if (this.trouble.reading) break;
      }
      await this.#store();
    };
    await this.#inTurn(read).catch(() => {}); // it has ended, and `onEnd` was told why
  }

  #miss(rooms: string[], error: unknown): void {
    for (const room of rooms) this.#stale.add(room);
    this.trouble.reading = error;
  }

  #due(): string[] {
    const { readMs } = this.state;
    return this.device.rooms.filter((room) => this.#stale.delete(room) || !readMs.has(room));
  }

  /** Reads what nodes have got for these rooms since the last time. */
  async #catchUp(rooms: string[]): Promise<void> {
    const [{ readMs }, nowMs, shown] = [this.state, Date.now(), [] as SealedView[]];
    for (const room of rooms) {
      const sinceMs = Math.max(0, (readMs.get(room) ?? 0) - READ_AGAIN_MS);
      shown.push(...(await this.#around.traffic.read(room, sinceMs)));
    }
    await this.#take(shown.sort((left, right) => left.time_ms - right.time_ms));
    for (const room of rooms) {
      const isUnjudged = this.#doubtful.has(room) && this.keys.failure !== null;
      readMs.set(room, isUnjudged ? (readMs.get(room) ?? 0) : nowMs);
    }
  }

  /** Learns from messages; what was made up, or is for others, is passed over. */
  async #take(shown: SealedView[]): Promise<void> {
    let busySince = Date.now();
    for (const one of shown) {
      const sealed = this.#seen.has(one.cid) ? null : admitted(this.me.network, one);
      if (sealed === null) continue;
      let isJudged = this.#learn(sealed);
      while (!isJudged && (await this.keys.lookUp())) isJudged = this.#learn(sealed);
      if (isJudged) this.#seen.add(one.cid);
      else this.#doubtful.add(sealed.room); // its key may be authorized in a block still to come
      forgetOldest(this.#seen, SEEN_ITEMS_MAX);
      if (Date.now() - busySince < BUSY_MS_MAX) continue;
      await breathe();
      busySince = Date.now();
    }
  }

  /** False if it depends on a key that is not known to be authorized. */
  #learn(sealed: Sealed): boolean {
    try {
      const messages = this.device.receive(sealed, Date.now());
      for (const one of messages) keep(this.state.history, one, this.me.account);
      this.#signals.push(...messages.filter(({ body }) => body.type === "signal"));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return !isRefused(error, KEY_NOT_AUTHORIZED);
    }
    if (sealed.room === this.device.inbox) this.#acceptKnown();
    return true;
  }

  /** Accepts direct messages from an account with which this device has some already. */
  #acceptKnown(): void {
    const { groups } = this.state.memory;
    for (const { id, group } of invitedIn(this.state, this.me.account)) {
      const known = [...groups.values()].filter((one) => talkOf(one, this.me.account) === id);
      if (0 < known.length && known.length < UNASKED_ITEMS_MAX) this.device.join(group, Date.now());
    }
  }

  // ---- the store and the nodes ------------------------------------------------------------------

  /** Stores all that is known, with what there is to do now taken as done. */
  async #store(): Promise<void> {
    const [{ history, memory, readMs }, nowMs] = [this.state, Date.now()];
    const endMs = sweep(history, memory.groups, nowMs);
    try {
      this.send(this.device.tend(nowMs), nowMs);
      const rooms = new Set(this.device.rooms);
      for (const room of readMs.keys()) if (!rooms.has(room)) readMs.delete(room);
      await this.#around.store.save(lockState(this.#identity, this.state));
    } catch (error) {
      void this.close();
      this.#around.onEnd(error);
      throw error;
    }
    if (this.#isClosed) return;
    clearTimeout(this.#sweeping);
    const sweepNow = () => this.change(() => {}).catch(() => {}); // as in `#reading`
    if (endMs - nowMs <= 2 * TEND_MS) this.#sweeping = setTimeout(sweepNow, endMs - nowMs);
    this.#following.only(this.device.rooms);
    this.#around.onChange();
    const signals = this.#signals.splice(0);
    if (signals.length > 0) this.#around.onSignals?.(signals);
    if (!this.trouble.sending) void this.#send();
  }

  async #send(): Promise<void> {
    if (this.#isSending || this.state.outbox.length === 0) return;
    this.#isSending = true;
    try {
      const stored = await this.#inTurn(() => [...this.state.outbox]);
      const { done, failure } = await deliver(this.me.network, stored, this.#around);
      await this.change(() => {
        this.state.outbox = this.state.outbox.filter((one) => !done.has(one));
        this.trouble.sending = failure;
        this.#isSending = false;
      });
    } catch {
      // It has ended, and `onEnd` was told why.
    }
  }
}
