// Who writes: names, which the node tells, and whom the reader has muted.

import { signal } from "@preact/signals";
import { api } from "../app/connection.ts";
import { remembered } from "../app/remembered.ts";
import { shortened } from "../ui/format.ts";

export const NAME = /^[a-z][a-z0-9_]{2,19}$/;
const ADDRESS = /^0x[0-9a-f]{40}$/;
const ASKED_MAX = 100; // in one request
const NAMES_MAX = 2_000; // more: the one that was asked for first is forgotten
const FRESH_MS = 60_000; // then a name is asked for again when it is next shown
const MUTED_MAX = 500; // more: the first is heard again

const names = signal(new Map<string, string>());
const askedMs = new Map<string, number>();
const wanted = new Set<string>();

export const muted = remembered<string[]>(
  "chat.muted",
  [],
  (found) => Array.isArray(found) && found.every((item) => ADDRESS.test(item)),
);

export function toggleMuted(account: string): void {
  const others = muted.value.filter((each) => each !== account);
  const wasMuted = others.length < muted.value.length;
  muted.value = wasMuted ? others : [...others, account].slice(-MUTED_MAX);
}

/** An account's name, or "". A component that asks is drawn anew when the node has answered. */
export function nameOf(account: string): string {
  askName(account, FRESH_MS);
  return names.value.get(account) ?? "";
}

/** The name, or else the short address. */
export function called(account: string): string {
  return nameOf(account) || shortened(account);
}

/** Asks the node, unless it was within `freshMs`. Questions of one moment go out together. */
export function askName(account: string, freshMs = 0): void {
  if (Date.now() - (askedMs.get(account) ?? 0) < freshMs) return;
  askedMs.delete(account);
  askedMs.set(account, Date.now());
  if (wanted.size === 0) setTimeout(askWanted);
  wanted.add(account);
}

async function askWanted(): Promise<void> {
  const accounts = [...wanted];
  wanted.clear();
  for (let at = 0; at < accounts.length; at += ASKED_MAX) {
    const some = accounts.slice(at, at + ASKED_MAX);
    try {
      const query = { accounts: some.join(",") };
      const response = await api.get<{ names: { name: string }[] }>("/v1/names", query);
      learn(some.map((account, place) => [account, response.names[place]?.name ?? ""]));
    } catch {
      // Addresses stand in for the names until they are asked for again.
    }
  }
  for (const account of [...askedMs.keys()].slice(0, -NAMES_MAX)) askedMs.delete(account);
}

/** A node's word that no chain would take as a name is none. */
function learn(entries: [account: string, name: string][]): void {
  const news = entries
    .map(([account, name]) => [account, NAME.test(name) ? name : ""] as const)
    .filter(([account, name]) => name !== (names.peek().get(account) ?? ""));
  if (news.length === 0) return;
  names.value = new Map([...names.peek(), ...news].filter(([account]) => askedMs.has(account)));
}
