// What is said to a whole group, as `chat.private._voices`: each device speaks in Megolm sessions
// of its own. A session is for the accounts that belong when it begins. It ends when somebody comes
// or goes, or a device that has its keys may no longer have them.

import { hex, unhex } from "../codec.ts";
import { digest } from "../hashing.ts";
import { forgetOldest } from "./bounded.ts";
import type { Credentials } from "./credentials.ts";
import * as ratchets from "./ratchets.ts";
import { idOf, LACKS_ITEMS_MAX, type Speech } from "./shapes.ts";

const SESSION_MESSAGES_MAX = 100; // more: the next one begins a session
const SESSION_MS_MAX = 86_400_000; // older: the next message begins a session
const SESSIONS_PER_DEVICE_MAX = 128; // more: the device's oldest is forgotten
const WAITING_ITEMS_MAX = 128; // more messages without keys: the one that came first is given up
const ASKS_ITEMS_MAX = 3; // after so many questions a message waits in silence
const ASK_MS_MIN = 60_000; // so long keys may come by themselves; 16 times as long each time

/** The keys to what a device said. `accounts` may have them, if the device is this one. */
export interface Session {
  account: string;
  key: string;
  start: Uint8Array;
  accounts: string[];
}

/** The session in which this device speaks, and which devices were `told` its keys. */
export interface Speaking {
  session: string;
  start: Uint8Array;
  voice: string;
  begunMs: number;
  said: number;
  told: Set<string>;
  /** They have the keys in their inboxes, so the session ends when one of them has come. */
  ahead: Set<string>;
}

/** A message whose keys have not come. It came in `room`, with a time of `timeMs`. */
export interface Waiting {
  speech: Speech;
  room: string;
  timeMs: number;
  askMs: number;
  asks: number;
}

/** Who said what in one group: sessions by id, and messages that wait for one. */
export interface Voices {
  speaking: Speaking | null;
  sessions: Map<string, Session>;
  waiting: Map<string, Waiting>;
}

/** Who is spoken to: the `devices` of `accounts`, ascending, and those that are still `awaited`. */
export interface Audience {
  accounts: string[];
  devices: string[];
  awaited: string[];
}

/** Keeps the keys of a session; its id, which says whose it is, or null if they are no keys. */
export function keepSession(voices: Voices, network: Uint8Array, session: Session): string | null {
  const voice = ratchets.voiceOf(session.start);
  if (voice === null) return null;
  const id = hex(digest("outcry/private-session/1", network, unhex(session.key), voice));
  if (!voices.sessions.has(id)) {
    voices.sessions.set(id, session);
    const own = [...voices.sessions].filter(([, known]) => known.key === session.key);
    for (const [oldest] of own.slice(0, -SESSIONS_PER_DEVICE_MAX)) voices.sessions.delete(oldest);
  }
  return id;
}

/** The session in which this device speaks now. */
export function sessionFor(voices: Voices, me: Credentials, to: Audience, nowMs: number): Speaking {
  const { speaking } = voices;
  if (
    speaking !== null &&
    voices.sessions.get(speaking.session)?.accounts.join() === to.accounts.join() &&
    [...speaking.told].every((device) => to.devices.includes(device)) &&
    [...speaking.ahead].every((device) => to.awaited.includes(device)) &&
    speaking.said < SESSION_MESSAGES_MAX &&
    nowMs - speaking.begunMs < SESSION_MS_MAX
  ) {
    return speaking;
  }
  const { voice, start } = ratchets.newVoice();
  const own = { account: me.account, key: me.key, start, accounts: to.accounts };
  const session = keepSession(voices, me.network, own);
  if (session === null) throw new Error("libolm does not take the keys that it has made");
  const [told, ahead] = [new Set<string>(), new Set<string>()];
  voices.speaking = { session, start, voice, begunMs: nowMs, said: 0, told, ahead };
  return voices.speaking;
}

export function speak(speaking: Speaking, plain: Uint8Array): Speech {
  const { voice, message } = ratchets.speak(speaking.voice, plain);
  speaking.voice = voice;
  speaking.said += 1;
  return { type: "speech", session: speaking.session, message };
}

/** Holds a message until its keys come. */
export function hold(voices: Voices, held: Omit<Waiting, "askMs" | "asks">, nowMs: number): void {
  const id = idOf(held.speech.message);
  if (voices.waiting.has(id)) return;
  voices.waiting.set(id, { ...held, askMs: nowMs + ASK_MS_MIN, asks: 0 });
  forgetOldest(voices.waiting, WAITING_ITEMS_MAX);
}

/** The messages that waited for this session. */
export function release(voices: Voices, session: string): Waiting[] {
  const ready = [...voices.waiting].filter(([, held]) => held.speech.session === session);
  for (const [id] of ready) voices.waiting.delete(id);
  return ready.map(([, held]) => held);
}

/** Sessions to ask for now; they count as asked for. */
export function lacking(voices: Voices, nowMs: number): string[] {
  const waiting = [...voices.waiting.values()];
  const due = waiting.filter((held) => held.askMs <= nowMs && held.asks < ASKS_ITEMS_MAX);
  const sessions = new Set(due.map((held) => held.speech.session));
  const requested = [...sessions].sort().slice(0, LACKS_ITEMS_MAX);
  for (const held of waiting.filter((each) => requested.includes(each.speech.session))) {
    held.asks += 1;
    held.askMs = nowMs + ASK_MS_MIN * 16 ** held.asks;
  }
  return requested;
}
