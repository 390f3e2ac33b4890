// The dialog that withdraws everything: its plan, its progress, and what is left.

import { pause } from "@outcry/protocol";
import { signal, useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { explainFault, Problem } from "../account/attempt.tsx";
import { Progress } from "../account/Progress.tsx";
import { address } from "../account/session.ts";
import { transfers, underWay } from "../account/transfers.ts";
import { network } from "../app/connection.ts";
import { warnIfInterrupted } from "../app/interruptions.ts";
import { isWalletOpen } from "../loans/own.ts";
import { capitalised, grouped, moment } from "../ui/format.ts";
import { lazy } from "../ui/lazy.tsx";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Facts } from "../ui/Report.tsx";
import { type Step as Shown, Steps } from "../ui/Steps.tsx";
import { tamed } from "../ui/Written.tsx";
import { amountsText, type Draft, type Wait } from "./draft.ts";
import { makePlan } from "./plan.ts";
import { t } from "./texts.ts";
import "./leaving.css";

const NOTES_VAULT_VERSION = 2;
const CLAIM_GAS = 100_000;
const POLL_MS = 250;
const EXECUTION_POLLS_MAX = 120; // then a withdrawal that is not executed counts as left

const Unlocking = lazy(async () => (await import("../notes/PrivatePage.tsx")).Unlocking);

interface Run {
  plan: Draft;
  /** For each step that has ended: why it has failed, or nothing. */
  problems: string[];
  startedMs: number;
  hasEnded?: boolean;
}

/** It goes on if the dialog is closed. */
const running = signal<Run | null>(null);

async function carryOut(plan: Draft): Promise<void> {
  const run: Run = { plan, problems: [], startedMs: Date.now() };
  const kept = new Set<number>();
  for (const step of plan.steps) {
    if (address.peek() !== plan.owner.account) return reset();
    running.value = { ...run };
    const isKept = step.pays !== undefined && kept.has(step.pays);
    const problem = isKept ? t("leaving.kept") : await step.run().then(() => "", explainFault);
    if (problem && step.needs !== undefined) kept.add(step.needs);
    run.problems.push(problem);
  }
  const isExecuting = () => underWay.peek().some(({ stage }) => stage === "executing");
  for (let polls = 0; polls < EXECUTION_POLLS_MAX && isExecuting(); polls++) await pause(POLL_MS);
  running.value = { ...run, hasEnded: true };
}

function reset(): void {
  running.value = null;
}

export function Leaving() {
  const run = running.value;
  useEffect(() => () => running.peek()?.hasEnded && reset(), []);
  const withdrawals = transfers.value.filter(
    (one) =>
      one.kind === "withdrawal" &&
      (underWay.value.includes(one) || (run && one.failure && one.startedMs >= run.startedMs)),
  );
  return (
    <div class="stack leaving">
      {run ? <PlanSteps plan={run.plan} problems={run.problems} /> : <Review />}
      {run?.hasEnded && <Rest />}
      {withdrawals.map((one) => (
        <Progress key={one.id} transfer={one} />
      ))}
    </div>
  );
}

function Review() {
  const [plan, isUnlocking] = [
    useLoaded(makePlan, [address.value, isWalletOpen.value]),
    useSignal(false),
  ];
  if (isUnlocking.value && !isWalletOpen.value) return <Unlocking />;
  return (
    <>
      {isPrivateUnread() && (
        <div class="leaving-private">
          <p class="muted">{t("leaving.private")}</p>
          <button type="button" onClick={() => (isUnlocking.value = true)}>
            {t("leaving.private.include")}
          </button>
        </div>
      )}
      <Loaded from={plan}>{(found) => <Plan plan={found} />}</Loaded>
    </>
  );
}

function isPrivateUnread(): boolean {
  return network.genesis.exchange.vault_version >= NOTES_VAULT_VERSION && !isWalletOpen.value;
}

function Plan({ plan }: { plan: Draft }) {
  const { steps, waits, paid, claims } = plan;
  if (steps.length === 0) {
    return (
      <>
        <p>{t("leaving.nothing")}</p>
        <Waits waits={waits} />
      </>
    );
  }
  const gas = claims ? t("leaving.gas.claims", { gas: grouped(`${claims * CLAIM_GAS}`) }) : "";
  const facts = [
    { name: t("leaving.receives"), value: amountsText(paid, "\n") },
    { name: t("leaving.costs"), value: amountsText(steps.flatMap(({ costs = [] }) => costs)) },
    { name: t("leaving.gas"), value: gas },
  ];
  return (
    <>
      <Facts
        facts={facts.map(({ name, value }) => ({ name, value: value || t("leaving.none") }))}
      />
      <PlanSteps plan={plan} />
      <Waits waits={waits} />
      {[...new Set(steps.map(({ warning }) => warning))].filter(Boolean).map((warning) => (
        <p key={warning} class="warning">
          {warning}
        </p>
      ))}
      <p class="muted">{t("leaving.signatures")}</p>
      <button
        type="button"
        class="primary"
        onClick={() =>
          running.peek() ?? warnIfInterrupted(t("leaving.interrupted"), () => carryOut(plan))
        }
      >
        {t("leaving.confirm")}
      </button>
    </>
  );
}

function PlanSteps({ plan, problems }: { plan: Draft; problems?: string[] }) {
  const steps = plan.steps.map(({ title, amounts, costs = [] }, index): Shown => {
    const [problem, sum] = [problems?.[index], amountsText(costs)];
    if (problem) return { title, state: "failed", detail: <Problem text={problem} /> };
    if (problem === "") return { title, state: "done" };
    const detail = [amountsText(amounts), sum && t("leaving.cost", { sum })]
      .filter(Boolean)
      .join(" · ");
    return { title, state: index === problems?.length ? "now" : "later", detail };
  });
  return <Steps label={t("leaving.steps")} steps={steps} />;
}

function Rest() {
  return (
    <Loaded from={useLoaded(makePlan, [])}>
      {({ steps, waits }) => (
        <>
          <p role="status">
            {t(
              steps.length > 0
                ? "leaving.unfinished"
                : waits.length > 0
                  ? "leaving.later"
                  : "leaving.done",
            )}
          </p>
          {isPrivateUnread() && <p class="muted">{t("leaving.private")}</p>}
          <Waits waits={waits} />
          {steps.length > 0 && (
            <button type="button" class="primary" onClick={reset}>
              {t("leaving.again")}
            </button>
          )}
        </>
      )}
    </Loaded>
  );
}

function Waits({ waits }: { waits: Wait[] }) {
  if (waits.length === 0) return null;
  return (
    <section aria-label={t("leaving.waits")}>
      <h3>{t("leaving.waits")}</h3>
      <ul class="leaving-waits">
        {waits.map(({ title, amounts, reason, untilMs }) => (
          <li key={title + reason + amountsText(amounts)}>
            <div class="row">
              <span>{tamed(title)}</span>
              <span>{amountsText(amounts)}</span>
            </div>
            <p class="muted">
              {capitalised(tamed(reason))}
              {untilMs ? ` · ${t("leaving.until", { time: moment(untilMs) })}` : ""}
            </p>
          </li>
        ))}
      </ul>
    </section>
  );
}
