// The stored move of each account between the ledgers: out of one to the wallet, and into the other.
// Each stage is stored before its money can move, so a reload or another tab repeats nothing.

import type { StateToken } from "@outcry/protocol/states";
import { computed, signal } from "@preact/signals";
import { address } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { remembered } from "../app/remembered.ts";

export const STAGES = ["leaving", "in_wallet", "entering", "done"] as const;

export interface Move {
  id: string;
  owner: string;
  to: "proven" | "signed";
  token: StateToken;
  /** What arrives, in decimal. */
  units: string;
  stage: (typeof STAGES)[number];
  /** Why it has ended early. */
  failure?: string;
  /** The id of its withdrawal from the vault, or of its deposit there. */
  transfer?: string;
  /** Its withdrawal from the proven ledger, and the chain's first block that may have paid it. */
  payment?: { account: number; rank: string; consent: string[]; from: number; state?: string };
  /** The lowest index that its deposit can have in the state's inbox, and the hash if it is known. */
  entry?: number;
  transaction?: string;
}

type Moves = Record<string, Move | undefined>;

const PLACE = `proven.moves.${network.id}`;
const kept = signal(stored({}).peek());

/** That of the shown account. */
export const move = computed(() => kept.value[address.value ?? ""]);

export function isUnderWay(one: Move | undefined): one is Move {
  return one !== undefined && one.stage !== "done" && !one.failure;
}

/** Store a new move; false if the owner has another under way. */
export function beginMove(fresh: Move): boolean {
  return replace(fresh.owner, (found) => (isUnderWay(found) ? found : fresh));
}

/** Change a move if it is still in that stage. Returns whether it was. */
export function advanceMove({ id, owner, stage }: Move, news: Partial<Move>): boolean {
  return replace(owner, (found) =>
    found?.id === id && found.stage === stage ? { ...found, ...news } : found,
  );
}

export function forgetMove({ id, owner }: Move): void {
  replace(owner, (found) => (found?.id === id ? undefined : found));
}

function replace(owner: string, change: (found?: Move) => Move | undefined): boolean {
  const store = stored(kept.peek());
  const before = store.peek();
  const changed = change(before[owner]);
  kept.value = store.value = { ...before, [owner]: changed };
  return changed !== before[owner];
}

/** Read anew each time, since another tab may have written. */
function stored(otherwise: Moves) {
  const isMove = (one?: Move) =>
    one?.token && STAGES.includes(one.stage) && /^\d+$/.test(one.units);
  return remembered(PLACE, otherwise, (found) => Object.values(found as Moves).every(isMove));
}

addEventListener("storage", ({ key }) => {
  if (key?.endsWith(PLACE)) kept.value = stored({}).peek();
});
