// The steps of a deposit or withdrawal, with the time that each should take and has taken.

import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { hasText, t } from "../app/texts.ts";
import { ChainLink } from "../ui/ChainLink.tsx";
import { Copy } from "../ui/Copy.tsx";
import { moment, span } from "../ui/format.ts";
import { type Step, Steps } from "../ui/Steps.tsx";
import { Written } from "../ui/Written.tsx";
import { Problem, useAttempt } from "./attempt.tsx";
import { leave } from "./deposits.ts";
import { titleOf, troubles } from "./following.ts";
import { isContract } from "./session.ts";
import { forget, isDraft, isUnderWay, type Stage, stagesOf, type Transfer } from "./transfers.ts";
import { claim } from "./withdrawals.ts";

const TICK_MS = 1_000;
const GRACE_MS = 30_000; // a stage is late after twice its expected time and this

export function Progress({ transfer }: { transfer: Transfer }) {
  const nowMs = useNow(isUnderWay(transfer));
  const stages = stagesOf(transfer);
  const at = stages.indexOf(transfer.stage);
  const steps = stages.flatMap((stage, index): Step[] => {
    if (stage === "done") return [];
    const title = t(`account.stage.${stage}`);
    if (index < at) return [{ title, state: "done" }];
    if (index > at) return [{ title, state: "later", detail: expectation(transfer, stage) }];
    if (transfer.failure)
      return [{ title, state: "failed", detail: <Problem text={transfer.failure} /> }];
    return [{ title, state: "now", detail: <Present transfer={transfer} nowMs={nowMs} /> }];
  });
  return (
    <section class="stack transfer">
      <div class="row spread">
        <h3>{titleOf(transfer)}</h3>
        {transfer.stage === "done" && (
          <span class="up">
            {t("account.took", { time: span(transfer.sinceMs - transfer.startedMs) })}
          </span>
        )}
      </div>
      <Steps label={titleOf(transfer)} steps={steps} />
      {transfer.transaction && (
        <div class="row muted">
          {t("account.transaction")} <ChainLink hex={transfer.transaction} />
          <Copy text={transfer.transaction} what={t("account.transaction")} />
        </div>
      )}
    </section>
  );
}

/** The stage that is under way: its clock, and what to do if it is late. */
function Present({ transfer, nowMs }: { transfer: Transfer; nowMs: number }) {
  const { id, stage, sinceMs, expectedMs, finalMs = 0 } = transfer;
  if (isDraft(transfer)) {
    if (stage !== "signing") return t(`account.ask.${leave.value ?? "none"}`);
    return t("account.ask.withdrawal");
  }
  if (stage === "committing" && nowMs < finalMs)
    return t("account.withdrawal.until", { time: moment(finalMs) });
  const [elapsedMs, expected] = [Math.max(nowMs - sinceMs, 0), expectedMs[stage]];
  const isLate = elapsedMs > 2 * (expected ?? 0) + GRACE_MS;
  const isOwnersTurn = stage === "paying" && expected === undefined;
  const ofContract = `account.contract.late.${stage}`;
  const advice = isContract.value && hasText(ofContract) ? ofContract : `account.late.${stage}`;
  const trouble = troubles.value.get(id);
  const times = { elapsed: span(elapsedMs), expected: span(expected ?? 0) };
  return (
    <div class="stack">
      <p>
        {isOwnersTurn
          ? t("account.ask.claim")
          : t(expected === undefined ? "account.elapsed" : "account.elapsedOf", times)}
      </p>
      {isLate && !isOwnersTurn && hasText(advice) && <p class="warning">{t(advice)}</p>}
      {trouble && (
        <p class="warning">
          <Written text={trouble} />
        </p>
      )}
      {stage === "paying" && (isOwnersTurn || isLate) && <Claim transfer={transfer} />}
      {isLate && (
        <button type="button" onClick={() => forget(id)}>
          {t("account.forget")}
        </button>
      )}
    </div>
  );
}

function Claim({ transfer }: { transfer: Transfer }) {
  const { isBusy, problem, run } = useAttempt();
  if (transfer.transaction) return <p>{t("account.claim.sent")}</p>;
  return (
    <>
      <button
        type="button"
        class="primary"
        disabled={isBusy}
        onClick={() => run(() => claim(transfer))}
      >
        {t(isBusy ? "account.inWallet" : "account.claim")}
      </button>
      <Problem text={problem} />
    </>
  );
}

function expectation({ expectedMs }: Transfer, stage: Stage): string | undefined {
  const expected = expectedMs[stage];
  return expected === undefined ? undefined : t("account.about", { time: span(expected) });
}

function useNow(isTicking: boolean): number {
  const nowMs = useSignal(Date.now());
  useEffect(() => {
    if (!isTicking) return;
    const timer = setInterval(() => (nowMs.value = Date.now()), TICK_MS);
    return () => clearInterval(timer);
  }, [isTicking]);
  return nowMs.value;
}
