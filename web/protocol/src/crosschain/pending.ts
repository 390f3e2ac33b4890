// The locks for which an account may have to act: `@outcry/protocol/locks`. It needs no curve.

import type { Api } from "../api.ts";
import { unhex } from "../codec.ts";
import type { PendingLocks } from "../views.ts";
import { type Lock, readLock } from "./locks.ts";

export { type Lock, turnAt } from "./locks.ts";

const NODES_MAX = 3; // that are asked, because one may hide a lock

export interface PendingLock {
  lock: Lock;
  clockMs: number;
}

/** The first page of each of a few nodes, unproven. Throws if none of them answers. */
export async function pendingLocks(api: Api, account: string): Promise<PendingLock[]> {
  const nodes = [...new Set([api.node, ...api.nodes])].slice(0, NODES_MAX);
  const asked = nodes.reverse().map(async (node) => {
    const page = await api.ask<PendingLocks>(node, { path: `/v1/accounts/${account}/locks` });
    const clockMs = Number(page.clock.clock_ms);
    return page.locks.map(({ record }) => ({ lock: readLock(unhex(record)), clockMs }));
  });
  await Promise.any(asked);
  const found = await Promise.all(asked.map((locks) => locks.catch(() => [])));
  return [...new Map(found.flat().map((one) => [one.lock.id, one])).values()];
}
