// Who is in the call of one private room, by the signals heard so far. It connects to nobody.

import { byArrival, type CallSignal, type Seat } from "./signals.ts";

export const PEOPLE_MAX = 6;
export const FREE_PEOPLE_MAX = 2; // more need the starter's subscription
export const HEARTBEAT_MS = 20_000;
const SILENCE_MS_MAX = 60_000; // a seat without a signal for longer is free
const RING_MS_MAX = 60_000; // an older call can be joined, but does not ring
const CLOCKS_APART_MS_MAX = 120_000; // a seat from further in the future is ignored

interface Entry extends Seat {
  heardMs: number;
  hasLeft: boolean;
}

export class Roster {
  readonly #entries = new Map<string, Entry>();
  #declinedMs = 0;

  /** Notes a signal that was sent at `timeMs`. False if its seat is not, or no longer, taken. */
  hear(account: string, { type, sinceMs, starter, isVideo }: CallSignal, timeMs: number): boolean {
    const known = this.#entries.get(account);
    if (sinceMs > timeMs + CLOCKS_APART_MS_MAX || (known && known.sinceMs > sinceMs)) return false;
    const hasLeft = type === "leave" || (known?.sinceMs === sinceMs && known.hasLeft);
    const heardMs = Math.max(timeMs, known?.heardMs ?? 0);
    this.#entries.set(account, { account, sinceMs, starter, isVideo, heardMs, hasLeft });
    return !hasLeft;
  }

  /** The seats of these members, the oldest first. Those of `connected` outlast any silence. */
  seats(members: string[], nowMs: number, connected: string[] = []): Entry[] {
    return [...this.#entries.values()]
      .filter(({ account, hasLeft }) => !hasLeft && members.includes(account))
      .filter((seat) => nowMs - seat.heardMs < SILENCE_MS_MAX || connected.includes(seat.account))
      .sort(byArrival);
  }

  /** A time for a new seat that is after all others, whatever their clocks say. */
  nextMs(nowMs: number): number {
    return Math.max(nowMs, ...[...this.#entries.values()].map(({ sinceMs }) => sinceMs + 1));
  }

  /** The caller for whom it rings at `me`. What was sent before `openedMs` is only history. */
  caller(members: string[], me: string, openedMs: number, nowMs: number): Seat | undefined {
    const [first] = this.seats(members, nowMs);
    const own = this.#entries.get(me);
    const settledMs = Math.max(this.#declinedMs, own?.heardMs ?? 0, own?.sinceMs ?? 0);
    const isNew = first && first.sinceMs > Math.max(settledMs, nowMs - RING_MS_MAX);
    return isNew && first.heardMs >= openedMs ? first : undefined;
  }

  /** Stops the ringing of the present call. */
  decline(): void {
    this.#declinedMs = this.nextMs(0) - 1;
  }
}
