// Deposits and withdrawals that this browser follows. From the moment at which money may move,
// each is stored, so that a reload or another tab goes on with it.

import type { SignedWithdrawal } from "@outcry/protocol";
import { batch, computed, signal } from "@preact/signals";
import { network } from "../app/connection.ts";
import { remembered } from "../app/remembered.ts";
import { address } from "./session.ts";

/** The stages in order. In the first one nothing that moves money is signed yet. */
export const STAGES = {
  deposit: ["allowing", "sending", "mining", "crediting", "done"],
  withdrawal: [
    "signing",
    "requesting",
    "drawing",
    "executing",
    "rolling",
    "committing",
    "paying",
    "done",
  ],
} as const;

export type Kind = keyof typeof STAGES;
export type Stage = (typeof STAGES)[Kind][number];

export interface Transfer {
  id: string;
  kind: Kind;
  owner: string;
  token: number;
  /** In decimal, as JSON has no large integers. */
  units: string;
  stage: Stage;
  startedMs: number;
  /** When the stage began, or the transfer failed. */
  sinceMs: number;
  expectedMs: Partial<Record<Stage, number>>;
  /** When the vault's window should end, if a withdrawal waits for that; otherwise 0. */
  finalMs?: number;
  /** Why it has failed for good; otherwise empty. */
  failure: string;
  /** The hash of the deposit, the request or the claim; empty while there is none. */
  transaction: string;
  /** The envelope of a withdrawal. */
  envelope: string;
  /** What the wallet has signed for a withdrawal; null if that has failed and used its nonce. */
  signed?: SignedWithdrawal | null;
  /** The units that leave the cross margin once the withdrawal is signed; absent for none. */
  drawn?: string;
  /** What a contract asks of the vault instead of signing, and the first block that may have it. */
  request?: { actions: string; from: number };
  /** The first block of the chain, or rollup block, in which it is still to be looked for. */
  from: number;
  /** Once it is found: its entry in the vault's inbox, or its rollup block and its place there. */
  place: number[];
}

const TRANSFERS_MAX = 32; // more: finished ones go first, then the oldest
const PLACE = `transfers.${network.id}`;

const draft = signal<Transfer | null>(null);
const kept = signal(stored([]).value);

/** Those of the shown account, newest first. */
export const transfers = computed(() =>
  [...(draft.value ? [draft.value] : []), ...kept.value].filter(
    ({ owner }) => owner === address.value,
  ),
);
export const underWay = computed(() => transfers.value.filter(isUnderWay));

export function isUnderWay({ stage, failure }: Transfer): boolean {
  return stage !== "done" && !failure;
}

export function isDraft({ kind, stage }: Transfer): boolean {
  return stage === STAGES[kind][0];
}

/** The stages that a transfer goes through: a withdrawal is either signed or requested. */
export function stagesOf({ kind, request, drawn }: Transfer): Stage[] {
  const skipped = [request ? "signing" : "requesting", !drawn && "drawing"];
  return STAGES[kind].filter((stage) => !skipped.includes(stage));
}

export function begin(
  what: Pick<Transfer, "kind" | "owner" | "token" | "units"> & Partial<Transfer>,
): Transfer {
  const now = Date.now();
  const id = crypto.getRandomValues(new Uint32Array(2)).join("-");
  const unknown = {
    expectedMs: {},
    failure: "",
    transaction: "",
    envelope: "",
    from: 0,
    place: [],
  };
  const made = {
    id,
    stage: STAGES[what.kind][0],
    startedMs: now,
    sinceMs: now,
    ...unknown,
    ...what,
  };
  put(made);
  return made;
}

/** Change a transfer if it is still in that stage: the wallet's answer, the chain and other tabs
 * race each other. Returns whether it was. */
export function advance(
  { id, stage }: Pick<Transfer, "id" | "stage">,
  news: Partial<Transfer>,
): boolean {
  const found = [draft.peek(), ...stored(kept.peek()).peek()].find((one) => one?.id === id);
  if (found?.stage !== stage) return false;
  const isNewStage = (news.stage ?? stage) !== stage || news.failure;
  // What a node has refused may go on all the same.
  put({ ...found, ...(isNewStage ? { sinceMs: Date.now(), failure: "" } : {}), ...news });
  return true;
}

export function forget(id: string): void {
  if (draft.peek()?.id === id) draft.value = null;
  change((all) => all.filter((one) => one.id !== id));
}

function put(transfer: Transfer): void {
  if (isDraft(transfer)) {
    draft.value = transfer;
    return;
  }
  batch(() => {
    if (draft.peek()?.id === transfer.id) draft.value = null;
    change((all) => [transfer, ...all.filter(({ id }) => id !== transfer.id)]);
  });
}

function change(by: (all: Transfer[]) => Transfer[]): void {
  const store = stored(kept.peek());
  const all = by(store.peek()).sort((a, b) => b.startedMs - a.startedMs);
  const urgentFirst = [...all.filter(isUnderWay), ...all.filter((one) => !isUnderWay(one))];
  kept.value = store.value = urgentFirst.slice(0, TRANSFERS_MAX);
}

/** Read anew each time, since another tab may have written. */
function stored(otherwise: Transfer[]) {
  return remembered(PLACE, otherwise, (found) => Array.isArray(found) && found.every(isTransfer));
}

function isTransfer(found: unknown): boolean {
  const one: Transfer = Object(found);
  const stages: readonly string[] = Object.hasOwn(STAGES, one.kind) ? STAGES[one.kind] : [];
  const texts = [one.id, one.owner, one.units, one.failure, one.transaction, one.envelope];
  if (one.signed) texts.push(one.signed.wire, one.signed.nonce);
  if (one.request) texts.push(one.request.actions);
  return (
    stages.includes(one.stage) &&
    texts.every((text) => typeof text === "string") &&
    [one.units, one.drawn ?? "0"].every((units) => /^\d+$/.test(units)) &&
    network.tokens.some(({ id }) => id === one.token) &&
    Array.isArray(one.place) &&
    [
      one.startedMs,
      one.sinceMs,
      one.from,
      one.request?.from ?? 0,
      one.finalMs ?? 0,
      ...one.place,
    ].every(Number.isSafeInteger) &&
    Object.values(one.expectedMs ?? [null]).every(Number.isFinite)
  );
}

addEventListener("storage", ({ key }) => {
  if (key?.endsWith(PLACE)) kept.value = stored([]).peek();
});
