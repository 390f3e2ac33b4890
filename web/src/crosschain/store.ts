// Where this browser keeps each swap's key share and journal: IndexedDB, which all tabs share.

import type { SwapRecord } from "@outcry/protocol/crosschain";
import { type IDBPDatabase, openDB } from "idb";
import { network } from "../app/connection.ts";

const SWAPS = "swaps";

/** `hasEnded` if a tab has shown its outcome; it may still be watched. */
export type StoredSwap = SwapRecord & { hasEnded?: boolean };

async function withDatabase<T>(use: (database: IDBPDatabase) => Promise<T>): Promise<T> {
  const database = await openDB(`outcry.swaps.${network.id}`, 1, {
    upgrade: (fresh) => void fresh.createObjectStore(SWAPS, { keyPath: "id" }),
  });
  return use(database).finally(() => database.close());
}

export async function storedSwaps(account: string): Promise<StoredSwap[]> {
  const all: StoredSwap[] = await withDatabase((database) => database.getAll(SWAPS));
  return all.filter(({ terms }) => terms.trader === account);
}

/** Change a stored swap in one transaction. If there is none, `initial` takes its place. */
export function updateSwap(
  initial: StoredSwap,
  change: (stored: StoredSwap) => Partial<StoredSwap> = () => ({}),
): Promise<StoredSwap> {
  return withDatabase(async (database) => {
    const { store, done } = database.transaction(SWAPS, "readwrite", { durability: "strict" });
    const stored = await store.get(initial.id);
    const changes = change(stored ?? initial);
    const record = { ...(stored ?? initial), ...changes };
    const isNew = !stored || Object.entries(changes).some(([key, one]) => stored[key] !== one);
    await Promise.all([isNew && store.put(record), done]);
    return record;
  });
}

export function deleteSwap(id: string): Promise<void> {
  return withDatabase((database) => database.delete(SWAPS, id));
}
