// Keeps the shown account's move up to date, also while another view is shown.

import { pause, queries } from "@outcry/protocol";
import { effect, signal, untracked } from "@preact/signals";
import { explainFault } from "../account/attempt.tsx";
import { presentOwner } from "../account/owner.ts";
import { searchFrom } from "../account/searching.ts";
import { wallet } from "../account/session.ts";
import { transfers } from "../account/transfers.ts";
import { api } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { advanceMove, isUnderWay, type Move, move } from "./moves.ts";
import { begunHere, enter } from "./moving.ts";
import { contractOf } from "./signing.ts";
import { t } from "./texts.ts";

const POLL_MS = 1_000;

/** Why the last look at the move has failed. */
export const trouble = signal("");

let isRunning = false;

/** Whether the present stage is a withdrawal from the vault, or a deposit to it. */
export function isAtVault({ to, stage }: Move): boolean {
  return stage === (to === "proven" ? "leaving" : "entering");
}

async function run(): Promise<void> {
  isRunning = true;
  for (let one = move.peek(); wallet.peek() && isUnderWay(one); one = move.peek()) {
    trouble.value = await look(one).then(() => "", explainFault);
    if (move.peek()?.stage === one.stage) await pause(POLL_MS);
  }
  isRunning = false;
}

async function look(one: Move): Promise<void> {
  if (isAtVault(one)) followTransfer(one);
  else if (one.stage === "entering") await followDeposit(one);
  else if (one.stage === "leaving") await followPayment(one);
  else if (begunHere.has(one.id)) enter(one).catch((error) => notify(explainFault(error), "error"));
}

function followTransfer(one: Move): void {
  const { failure, stage } = transfers.peek().find(({ id }) => id === one.transfer) ?? {};
  if (failure) advanceMove(one, { failure });
  if (stage === "done") advanceMove(one, { stage: one.to === "proven" ? "in_wallet" : "done" });
}

async function followDeposit(one: Move): Promise<void> {
  const deposits = await movementsOf(one, "deposit");
  if (deposits.some(({ reference }) => Number(reference) >= (one.entry ?? 0))) {
    advanceMove(one, { stage: "done" });
  } else if (one.transaction) {
    const receipt = await presentOwner().vault.chain.receipt(one.transaction);
    if (receipt?.isSuccess === false) advanceMove(one, { failure: t("proven.move.reverted") });
  }
}

/** Only the chain can say that it is paid: otherwise the wallet's other money would be deposited. */
async function followPayment(one: Move): Promise<void> {
  const { payment, token, units } = one;
  if (!payment) return;
  const contract = await contractOf(presentOwner());
  const state = (await movementsOf(one, "withdrawal")).find(
    (found) => found.state_account === payment.account && `${found.reference}` === payment.rank,
  )?.state;
  if (state !== payment.state) advanceMove(one, { payment: { ...payment, state } });
  if (state === "void") advanceMove(one, { failure: t("proven.move.void") });
  if (state !== "final") return;
  const read = contract.paidIn.bind(contract);
  const { entries, next: from } = await searchFrom(contract.chain, payment.from, read);
  const isPaid = entries.some(
    (paid) => Number(paid.token) === token.number && `${paid.units}` === units,
  );
  advanceMove(one, isPaid ? { stage: "in_wallet" } : { payment: { ...payment, state, from } });
}

/** The owner's newest movements of this kind that have the move's amount. */
async function movementsOf({ owner: address, token, units }: Move, kind: string) {
  const { entries } = await queries.proven.history(api, { address, only: "movements" });
  return entries
    .filter((one) => one.type === "movement")
    .filter((one) => one.movement === kind && one.token === token.id && `${one.units}` === units);
}

effect(() => {
  if (wallet.value && isUnderWay(move.value) && !isRunning) void untracked(run);
});
