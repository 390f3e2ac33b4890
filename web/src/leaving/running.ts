// Carries out the plan for withdrawing everything, step by step.

import { pause } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { explainFault } from "../account/attempt.tsx";
import { address } from "../account/session.ts";
import { underWay } from "../account/transfers.ts";
import { isWalletOpen } from "../loans/own.ts";
import type { Draft } from "./draft.ts";
import { t } from "./texts.ts";
import { unfinishedLeaving } from "./unfinished.ts";

const POLL_MS = 250;
const EXECUTION_POLLS_MAX = 120; // then a withdrawal that is not executed counts as left

interface Run {
  plan: Draft;
  /** For each step that has ended: why it has failed, or nothing. */
  problems: string[];
  startedMs: number;
  hasEnded?: boolean;
}

/** It goes on if the dialog is closed. */
export const running = signal<Run | null>(null);

export async function carryOutPlan(plan: Draft): Promise<void> {
  const { account } = plan.owner;
  const run: Run = { plan, problems: [], startedMs: Date.now() };
  const kept = new Set<number>();
  unfinishedLeaving(account).value = isWalletOpen.peek() ? "private" : "public";
  for (const step of plan.steps) {
    if (address.peek() !== account) return reset();
    running.value = { ...run };
    const isKept = step.pays !== undefined && kept.has(step.pays);
    const problem = isKept ? t("leaving.kept") : await step.run().then(() => "", explainFault);
    if (problem && step.needs !== undefined) kept.add(step.needs);
    run.problems.push(problem);
  }
  await awaitWithdrawals();
  unfinishedLeaving(account).value = null;
  running.value = { ...run, hasEnded: true };
}

/** Wait until signed withdrawals have left the balance, so that a new plan does not count them. */
export async function awaitWithdrawals(): Promise<void> {
  const isExecuting = () => underWay.peek().some(({ stage }) => stage === "executing");
  for (let polls = 0; polls < EXECUTION_POLLS_MAX && isExecuting(); polls++) await pause(POLL_MS);
}

export function reset(): void {
  running.value = null;
}
