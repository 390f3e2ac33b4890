// The dialog that withdraws everything: its plan, its progress, and what is left.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { Problem } from "../account/attempt.tsx";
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
import { awaitWithdrawals, carryOutPlan, reset, running } from "./running.ts";
import { t } from "./texts.ts";
import { unfinishedLeaving } from "./unfinished.ts";
import "./leaving.css";

const NOTES_VAULT_VERSION = 2;
const CLAIM_GAS = 100_000;

const Unlocking = lazy(async () => (await import("../notes/PrivatePage.tsx")).Unlocking);

export function Leaving() {
  const run = running.value;
  useEffect(() => dismissing(address.peek() ?? ""), []);
  const withdrawals = transfers.value.filter(
    (one) =>
      one.kind === "withdrawal" &&
      (underWay.value.includes(one) || (run && one.failure && one.startedMs >= run.startedMs)),
  );
  return (
    <div class="stack leaving">
      {run ? <PlanSteps plan={run.plan} problems={run.problems} /> : <Review />}
      {run?.hasEnded && <Result />}
      {withdrawals.map((one) => (
        <Progress key={one.id} transfer={one} />
      ))}
    </div>
  );
}

/** Closing the dialog dismisses a withdrawal of everything, unless this tab is carrying it out. */
function dismissing(account: string) {
  return () => {
    const run = running.peek();
    if (run?.hasEnded) reset();
    else if (!run) unfinishedLeaving(account).value = null;
  };
}

function Review() {
  const unfinished = unfinishedLeaving(address.value ?? "").peek();
  const read = () => (unfinished ? awaitWithdrawals().then(makePlan) : makePlan());
  const [plan, isUnlocking] = [
    useLoaded(read, [address.value, isWalletOpen.value]),
    useSignal(unfinished === "private"),
  ];
  const resumed = unfinished && <p>{t("leaving.resumed")}</p>;
  if (isUnlocking.value && !isWalletOpen.value) {
    return (
      <>
        {resumed}
        <Unlocking />
      </>
    );
  }
  if (unfinished && plan.value?.steps.length === 0) return <Rest plan={plan.value} />;
  return (
    <>
      {resumed}
      {isPrivateUnread() && (
        <div class="leaving-private">
          <p class="muted">{t("leaving.private")}</p>
          <button type="button" onClick={() => (isUnlocking.value = true)}>
            {t("leaving.private.include")}
          </button>
        </div>
      )}
      <Loaded from={plan}>
        {(found) => (
          <Plan plan={found} verb={t(unfinished ? "leaving.resume" : "leaving.confirm")} />
        )}
      </Loaded>
    </>
  );
}

function isPrivateUnread(): boolean {
  return network.genesis.exchange.vault_version >= NOTES_VAULT_VERSION && !isWalletOpen.value;
}

function Plan({ plan, verb }: { plan: Draft; verb: string }) {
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
          running.peek() ?? warnIfInterrupted(t("leaving.interrupted"), () => carryOutPlan(plan))
        }
      >
        {verb}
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

function Result() {
  return <Loaded from={useLoaded(makePlan, [])}>{(plan) => <Rest plan={plan} />}</Loaded>;
}

function Rest({ plan: { steps, waits } }: { plan: Draft }) {
  return (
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
