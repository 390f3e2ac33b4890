// Whether an account's withdrawal of everything has begun and not ended, so that it goes on after a
// reload. Its plan is not stored: the steps that are left follow from the present state.

import { network } from "../app/connection.ts";
import { oneOf, remembered } from "../app/remembered.ts";

const EXTENTS = ["public", "private", null] as const;

/** Whether it includes the private wallet; null if there is none. Read anew each time. */
export function unfinishedLeaving(account: string) {
  const name = `leaving.${network.id}.${account}`;
  return remembered<(typeof EXTENTS)[number]>(name, null, oneOf(EXTENTS));
}
