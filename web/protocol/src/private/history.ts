// What was said in a device's groups. It is stored with the keys: what disappears cannot be read a
// second time, and the rest need not be.

import { isPassing, type Said } from "./group.ts";
import { hasEnded } from "./rooms.ts";

const SAID_ITEMS_MAX = 2_000; // more in all groups: the group with the most loses its oldest

export interface Kept extends Said {
  isRead: boolean;
}

/** By group and id, in the order in which it came. */
export type History = Map<string, Map<string, Kept>>;

/** Keeps a message of others, or of the account `me`; one that is known changes nothing. */
export function keep(history: History, message: Said, me: string): void {
  const kept = history.get(message.group) ?? new Map<string, Kept>();
  if (isPassing(message.body) || kept.has(message.cid)) return;
  const isRead = message.account === me && message.readMs === 0;
  history.set(message.group, kept.set(message.cid, { ...message, isRead }));
  const all = [...history.values()];
  if (all.reduce((sum, each) => sum + each.size, 0) <= SAID_ITEMS_MAX) return;
  const longest = all.reduce((left, right) => (right.size > left.size ? right : left));
  longest.delete(longest.keys().next().value ?? "");
}

/** Somebody reads them: what disappears after reading has an end from now on. */
export function markRead(messages: Iterable<Kept>, nowMs: number): void {
  for (const kept of messages) {
    if (kept.isRead) continue;
    kept.isRead = true;
    if (kept.readMs) kept.untilMs = Math.min(kept.untilMs || Infinity, nowMs + kept.readMs);
  }
}

/** Forgets what has disappeared, and groups that are no more; when the next message ends. */
export function sweep(history: History, groups: Map<string, unknown>, nowMs: number): number {
  let nextMs = Infinity;
  for (const [group, messages] of history) {
    if (!groups.has(group)) history.delete(group);
    for (const kept of messages.values()) {
      if (hasEnded(kept, nowMs)) messages.delete(kept.cid);
      else nextMs = Math.min(nextMs, kept.untilMs || Infinity);
    }
  }
  return nextMs;
}
