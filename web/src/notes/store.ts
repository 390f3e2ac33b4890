// Where this browser keeps the wallet's encrypted records: IndexedDB.

import { hex } from "@outcry/protocol";
import type { Store } from "@outcry/protocol/notes";
import { type IDBPDatabase, openDB } from "idb";

const RECORDS = "records";

async function withDatabase<T>(use: (database: IDBPDatabase) => Promise<T>): Promise<T> {
  const database = await openDB("outcry.notes", 1, {
    upgrade: (fresh) => void fresh.createObjectStore(RECORDS),
  });
  return use(database).finally(() => database.close());
}

export const store: Store = {
  get: (name) => withDatabase((database) => database.get(RECORDS, name)),
  put: (name, value) =>
    withDatabase(async (database) => void (await database.put(RECORDS, value, name))),
  swap: (name, expected, value) =>
    withDatabase(async (database) => {
      const { store, done } = database.transaction(RECORDS, "readwrite", { durability: "strict" });
      const found = await store.get(name);
      if ((found && hex(found)) !== (expected && hex(expected))) return false;
      await Promise.all([store.put(value, name), done]);
      return true;
    }),
};

export function deleteRecord(name: string): Promise<void> {
  return withDatabase((database) => database.delete(RECORDS, name));
}
