// The account's locks, also those of other programs, and the swaps that this browser has stored.

import { eventsOf, every } from "@outcry/protocol";
import { type PendingLock, pendingLocks } from "@outcry/protocol/locks";
import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { address, onAccount, swapper, wallet } from "../account/session.ts";
import { api, otherChains } from "../app/connection.ts";
import { notifyError } from "../app/notices.ts";
import { type StoredSwap, storedSwaps } from "./store.ts";

const REFRESH_MS = 30_000;

export const account = computed(() => (wallet.value && address.value) || swapper.value);
export const stored = signal<StoredSwap[]>([]);
const listed = signal<PendingLock[]>([]);
let newestReading = 0;

/** The locks that are open, or whose joint address may have the account's money. */
export const locks = computed(() =>
  listed.value.filter(
    ({ lock }) =>
      lock.status === "open" || !stored.value.some((one) => one.id === lock.id && one.hasEnded),
  ),
);

/** The swaps under way for which no node lists a lock. */
export const requests = computed(() =>
  stored.value.filter(
    ({ id, hasEnded }) => !hasEnded && !listed.value.some(({ lock }) => lock.id === id),
  ),
);

/** Read both anew. What cannot be read stays as it was. */
export async function refresh(): Promise<void> {
  const [reading, whose] = [++newestReading, account.peek()];
  if (!whose) return;
  const told = await pendingLocks(api, whose).catch(() => null);
  const kept = otherChains.length ? await storedSwaps(whose).catch(() => stored.peek()) : [];
  if (reading !== newestReading) return;
  batch(() => {
    listed.value = told ?? listed.value;
    stored.value = kept;
    if (isUnfinished()) swapper.value = whose;
    else if (told && swapper.value === whose) swapper.value = "";
  });
  if (kept.length > 0) import("./Panel.tsx").catch(notifyError); // it continues them
}

function isUnfinished(): boolean {
  return locks.value.length + requests.value.length > 0;
}

account.subscribe(() => {
  listed.value = [];
  stored.value = [];
  void untracked(refresh);
});

onAccount((news) => {
  const has = (name: "lock_opened" | "lock_changed") =>
    "events" in news ? eventsOf(news.events, name).length > 0 : news.account;
  if (has("lock_opened") || has("lock_changed")) void refresh();
});

every(REFRESH_MS, refresh);

effect(() => {
  if (!isUnfinished()) return;
  const warn = (event: Event) => event.preventDefault();
  addEventListener("beforeunload", warn);
  return () => removeEventListener("beforeunload", warn);
});
