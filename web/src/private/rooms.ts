// The private rooms of the connected account. Once this is loaded they stay open, whatever the page
// shows, until the trading key goes or another tab takes them.

import olmUrl from "@matrix-org/olm/olm.wasm";
import { hex, type Trader } from "@outcry/protocol";
import {
  Messenger,
  type Overview,
  provenKeys,
  type Said,
  trafficOf,
} from "@outcry/protocol/private";
import { effect, signal, untracked } from "@preact/signals";
import { trader } from "../account/session.ts";
import { api, network, stream } from "../app/connection.ts";
import { notifyError } from "../app/notices.ts";
import { Calls } from "../calls/calls.ts";
import { showCalls } from "../calls/Overlay.tsx";
import { stampAside } from "./stamper.ts";
import { claimStore, Displaced } from "./store.ts";
import { unseen } from "./talk.ts";

export type OpenRooms = { kind: "open"; messenger: Messenger; calls: Calls } & Overview;
export type Rooms =
  OpenRooms | { kind: "keyless" | "opening" | "elsewhere" } | { kind: "failed"; error: unknown };

type Fail = (error: unknown) => void;

export const rooms = signal<Rooms>({ kind: "keyless" });
const claims = signal(0);
let isClaiming = false;

/** Opens them again in this tab, even if another one has them. */
export function claimRooms(): void {
  isClaiming = true;
  claims.value++;
}

effect(() => {
  const [key, isTaking] = [trader.value, claims.value > 0 && isClaiming];
  isClaiming = false;
  rooms.value = { kind: key ? "opening" : "keyless" };
  if (!key) return;
  const ending = new AbortController();
  const fail: Fail = (error) => {
    if (!ending.signal.aborted) rooms.value = endedBy(error);
    ending.abort();
  };
  untracked(() => hold(key, isTaking, ending.signal, fail).catch(fail));
  return () => ending.abort();
});

effect(() => {
  const now = rooms.value;
  const messages = now.kind === "open" ? now.talks.flatMap((talk) => talk.messages) : [];
  const invitations = now.kind === "open" ? now.invitations.length : 0;
  unseen.value = invitations + unreadIn(messages);
});

/** How many of the messages are words that were not seen yet. */
export function unreadIn(messages: OpenRooms["talks"][number]["messages"]): number {
  const isWords = (type: string) => ["say", "share", "attach"].includes(type);
  return messages.filter(({ isRead, body }) => !isRead && isWords(body.type)).length;
}

/** Works under the account's lock. Pages on plain http have no locks: there the last tab wins. */
async function hold(key: Trader, isTaking: boolean, ended: AbortSignal, fail: Fail): Promise<void> {
  const name = `outcry.private.${network.id}.${key.account}`;
  const work = () => serve(key, name, ended, fail);
  if (!navigator.locks) return work();
  const options = isTaking ? { steal: true } : { ifAvailable: true };
  await navigator.locks.request(name, options, (lock) => lock && work());
  if (ended.aborted) return;
  rooms.value = { kind: "elsewhere" };
  await navigator.locks.request(name, { signal: ended }, work);
}

async function serve(key: Trader, name: string, ended: AbortSignal, fail: Fail): Promise<void> {
  if (ended.aborted) return;
  const whenEnded = new Promise((resume) => ended.addEventListener("abort", resume));
  const me = { network: network.idBytes, account: key.account, seed: key.signer.secret };
  const show = () => {
    if (ended.aborted) return;
    const overview = messenger.overview();
    calls.follow(overview.talks);
    rooms.value = { kind: "open", messenger, calls, ...overview };
  };
  const surroundings = {
    store: await claimStore(name, hex(key.key)),
    traffic: trafficOf(api, stream),
    askKeys: (account: string) => provenKeys(api, network, account),
    stamper: stampAside,
    onChange: show,
    onSignals: (signals: Said[]): void => void calls.hear(signals).catch(notifyError),
    onEnd: fail,
  };
  const messenger = await Messenger.open(me, surroundings, new URL(olmUrl, import.meta.url).href);
  const calls = new Calls(messenger);
  const hideCalls = showCalls(calls);
  show();
  await whenEnded;
  calls.close();
  hideCalls();
  await messenger.close();
}

function endedBy(error: unknown): Rooms {
  const isStolen = error instanceof DOMException && error.name === "AbortError"; // of a lock
  return isStolen || error instanceof Displaced ? { kind: "elsewhere" } : { kind: "failed", error };
}
