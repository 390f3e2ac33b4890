// The proven entries of the pool's log in the store, for privacy scores. They are public.

import { decode, encode } from "../codec.ts";
import { decodeEntry, type Entry } from "./entries.ts";
import type { Holdings } from "./holdings.ts";

const RECORD_ENTRIES = 500;

/** Store the entries from number `first` on. Another tab may store the same, or more. */
export async function archive(
  holdings: Holdings,
  first: number,
  wires: Uint8Array[],
): Promise<void> {
  for (let next = first; next < first + wires.length; ) {
    const { name, stored, start, known } = await recordWith(holdings, next);
    if (start + known.length < first) throw lost();
    const more = wires.slice(start + known.length - first, start + RECORD_ENTRIES - first);
    if (await holdings.store.swap(name, stored, encode([...known, ...more])))
      next = start + RECORD_ENTRIES;
  }
}

/** The stored entries from number `first` to before `end`. */
export async function* archived(
  holdings: Holdings,
  first: number,
  end: number,
): AsyncGenerator<Entry> {
  for (let next = first; next < end; ) {
    const { start, known } = await recordWith(holdings, next);
    if (start + known.length <= next) throw lost();
    yield* known.slice(next - start, end - start).map(decodeEntry);
    next = start + known.length;
  }
}

async function recordWith({ store, network }: Holdings, entry: number) {
  const start = entry - (entry % RECORD_ENTRIES);
  const name = `log.${network.id}.${start}`;
  const stored = await store.get(name);
  return { name, stored, start, known: stored ? (decode(stored) as Uint8Array[]) : [] };
}

function lost(): Error {
  return new Error("the pool's log could not be stored; make room, and load the page again");
}
