// Pays another account. A stored payment comes before the form, so that nobody repeats it unawares.

import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { type Attempt, Problem, useAttempt } from "../account/attempt.tsx";
import { Successor } from "../account/Successor.tsx";
import { closeDialog } from "../account/session.ts";
import { explain } from "../app/notices.ts";
import { tokenOf } from "../app/tokens.ts";
import { explorerLink } from "../network/links.tsx";
import { money } from "../orders/wording.ts";
import { useLoaded } from "../ui/loading.tsx";
import {
  deliver,
  dismissPayment,
  type Outcome,
  outcomeOf,
  type Payment,
  storedPayment,
} from "./payment.ts";
import { SendForm } from "./SendForm.tsx";
import { Summary } from "./Summary.tsx";
import { t } from "./texts.ts";

const LOOK_MS = 1_000;
const TONES = {
  sending: "muted",
  unconfirmed: "warning",
  paid: "up",
  reported: "warning",
  refused: "down",
  expired: "warning",
  unknown: "warning",
};

interface Props {
  account: string;
  payment: Payment;
  sending: Attempt;
  onDismiss: () => void;
}

export function Send({ account }: { account: string }) {
  const dismissed = useSignal(0);
  return <Steps key={dismissed.value} account={account} onDismissed={() => dismissed.value++} />;
}

function Steps({ account, onDismissed }: { account: string; onDismissed: () => void }) {
  const sending = useAttempt();
  const payment = storedPayment(account);
  if (!payment) return <SendForm sending={sending} />;
  const dismiss = () => {
    dismissPayment(account, payment);
    onDismissed();
  };
  const key = `${payment.envelope}.${sending.isBusy}`; // so the outcome is read after each attempt
  return (
    <Sent key={key} account={account} payment={payment} sending={sending} onDismiss={dismiss} />
  );
}

function Sent(props: Props) {
  const { account, payment, sending, onDismiss } = props;
  // Each proof makes a resting network sign a state, so none is asked for after the last word.
  const ended = useRef<Outcome>(undefined);
  const look = async () => {
    const outcome = ended.current ?? (await outcomeOf(account, payment));
    if (outcome.state !== "unconfirmed" && outcome.state !== "unknown") ended.current = outcome;
    return outcome;
  };
  const { value, error } = useLoaded(look, [], { everyMs: LOOK_MS });
  const isWaiting = sending.isBusy || !(value || error);
  const state = isWaiting ? "sending" : (value?.state ?? "unconfirmed");
  // If the dialog is closed after it has shown the success, it opens with the form again.
  const isPaid = useRef(false);
  isPaid.current = state === "paid";
  useEffect(() => () => void (isPaid.current && dismissPayment(account, payment)), []);
  const finish = () => {
    closeDialog();
    onDismiss();
  };
  return (
    <Successor>
      <Summary terms={payment} />
      <p role="status" class={TONES[state]}>
        {t(`send.state.${state}`)}
      </p>
      {value?.refusal && <Problem text={explain(value.refusal)} />}
      {value?.free !== undefined && ["reported", "refused", "unknown"].includes(state) && (
        <p>{t("send.proven", { sum: money(value.free, tokenOf(payment.token)) })}</p>
      )}
      {state === "unconfirmed" && <Unconfirmed {...props} />}
      {(state === "paid" || state === "reported") && (
        <a href={explorerLink("envelope", payment.envelope)} onClick={finish}>
          {t("send.explore")}
        </a>
      )}
      {!isWaiting && state !== "unconfirmed" && (
        <>
          <button type="button" class="primary" onClick={finish}>
            {t("send.done")}
          </button>
          <button type="button" onClick={onDismiss}>
            {t("send.another")}
          </button>
        </>
      )}
    </Successor>
  );
}

function Unconfirmed({ payment, sending, onDismiss }: Props) {
  return (
    <>
      <Problem text={sending.problem} />
      <button type="button" class="primary" onClick={() => sending.run(() => deliver(payment))}>
        {t("ui.again")}
      </button>
      <details>
        <summary>{t("send.stop")}</summary>
        <div class="stack">
          <p>{t("send.stop.about")}</p>
          <button type="button" onClick={onDismiss}>
            {t("send.forget")}
          </button>
        </div>
      </details>
    </>
  );
}
