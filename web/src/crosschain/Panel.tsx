// The dialogs' content for another chain: its swaps that are under way, or else the form.

import {
  type ChainSettings,
  type Direction,
  type Lock,
  PATIENCE_MS,
  type Terms,
} from "@outcry/protocol/crosschain";
import { useSignal } from "@preact/signals";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { Successor } from "../account/Successor.tsx";
import { address, closeDialog } from "../account/session.ts";
import { noteUseOf } from "../app/later.ts";
import { moment, span } from "../ui/format.ts";
import { type Step, Steps } from "../ui/Steps.tsx";
import { SwapForm } from "./SwapForm.tsx";
import { adopt, type Swap, swapOf, swaps } from "./swaps.ts";
import { hasText, t } from "./texts.ts";
import { locks } from "./watching.ts";
import { chainOf, titleOf } from "./wording.ts";

const STAGES = ["requested", "paying", "finalizing", "finishing"] as const;

noteUseOf("crosschain");

export function Panel({ kind, chain }: { kind: Direction; chain: ChainSettings }) {
  const isMore = useSignal(false);
  const isHere = (terms: Terms) =>
    terms.direction === kind && chainOf(terms) === chain && terms.trader === address.value;
  const own = swaps.value.filter((one) => one.isShown.value && isHere(one.record.terms));
  const others = locks.value.filter(({ lock }) => isHere(lock.terms) && !swapOf(lock.id));
  if (isMore.value || own.length + others.length === 0) {
    return <SwapForm kind={kind} chain={chain} onBegun={() => (isMore.value = false)} />;
  }
  const ended = own.filter((one) => one.progress.value?.outcome);
  const leave = (next: () => void) => () => {
    for (const one of ended) one.isShown.value = false;
    next();
  };
  return (
    <Successor>
      {others.map(({ lock }) => (
        <Adoption key={lock.id} lock={lock} />
      ))}
      {own.map((one) => (
        <SwapProgress key={one.record.id} swap={one} />
      ))}
      {ended.length < own.length && <p class="muted">{t("crosschain.stay")}</p>}
      {ended.length === own.length + others.length && (
        <button type="button" class="primary" onClick={leave(closeDialog)}>
          {t("account.backToTrading")}
        </button>
      )}
      <button type="button" onClick={leave(() => (isMore.value = true))}>
        {t(`account.${kind}.more`)}
      </button>
    </Successor>
  );
}

function Adoption({ lock }: { lock: Lock }) {
  const { isBusy, problem, run } = useAttempt();
  return (
    <div class="stack transfer">
      <h3>{titleOf(lock.terms)}</h3>
      <p>{t("crosschain.adopt.about")}</p>
      <Problem text={problem} />
      <button
        type="button"
        class="primary"
        disabled={isBusy}
        onClick={() => run(() => adopt(lock))}
      >
        {t(isBusy ? "account.inWallet" : "crosschain.adopt")}
      </button>
    </div>
  );
}

function SwapProgress({ swap }: { swap: Swap }) {
  const { problem, run } = useAttempt();
  const { terms } = swap.record;
  const { stage = "requested", need, outcome, refusal } = swap.progress.value ?? {};
  const { name: chain, finality_s } = swap.chain.settings;
  const values = {
    chain,
    time: span(1_000 * finality_s),
    expiry: moment(terms.expiresMs),
    deadline: moment(terms.expiresMs + PATIENCE_MS),
  };
  const textOf = (key: string) => (hasText(key) ? t(key, values) : "");
  const at = outcome === "completed" ? STAGES.length : (STAGES as readonly string[]).indexOf(stage);
  const steps = STAGES.map(
    (one, index): Step => ({
      title: t(`crosschain.${terms.direction}.${one}`, values),
      state: index < at ? "done" : index > at ? "later" : "now",
      detail: index === at && !need && textOf(`crosschain.${terms.direction}.${one}.about`),
    }),
  );
  const state = textOf(outcome ? `crosschain.outcome.${outcome}` : `crosschain.stage.${stage}`);
  const isUnpaid = stage === "paying" && (terms.direction === "withdrawal" || need === "payment");
  const isInWallet = swap.isInWallet.value;
  return (
    <div class="stack transfer">
      <h3>{titleOf(terms)}</h3>
      {at >= 0 && <Steps label={titleOf(terms)} steps={steps} />}
      <Problem text={textOf(`crosschain.refusal.${refusal}`)} />
      {state && <p role="status">{state}</p>}
      {need && <p>{t(`crosschain.need.${need}.about`, values)}</p>}
      <Problem text={problem || swap.trouble.value || swap.problem.value} />
      {need && (
        <button type="button" class="primary" disabled={isInWallet} onClick={() => swap.attend()}>
          {t(isInWallet ? "account.inWallet" : `crosschain.need.${need}`, values)}
        </button>
      )}
      {(stage === "requested" || isUnpaid) && (
        <button type="button" onClick={() => run(() => swap.runner.backOut())}>
          {t("crosschain.cancel")}
        </button>
      )}
    </div>
  );
}
