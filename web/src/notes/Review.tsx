// Confirming a proposal, following it, and finishing one that was interrupted.

import { send, sizeLeft, writeJournal } from "@outcry/protocol/notes";
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { notify } from "../app/notices.ts";
import { Score } from "../funds/score/Score.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { percent } from "../ui/format.ts";
import { Facts, ppmOf } from "../ui/Report.tsx";
import { Form, Progress } from "./controls.tsx";
import type { Proposal } from "./proposals.ts";
import { sending, type Wallet, whileSending } from "./session.ts";
import { t } from "./texts.ts";
import { factsOf } from "./wording.ts";

interface Props {
  /** Gives nothing if it has asked for something else first, such as a connection. */
  propose: () => Promise<Proposal | undefined>;
  onSent?: () => void;
  children?: ComponentChildren;
}

/** A form that sends nothing until its proposal is confirmed in a dialog. */
export function ReviewedForm({ propose, onSent, children }: Props) {
  const proposal = useSignal<Proposal | undefined>(undefined);
  const review = async () => {
    if (sending.peek()) throw new Error(t("notes.busy"));
    proposal.value = await propose();
  };
  return (
    <>
      <Form action={t("notes.review")} onSubmit={review}>
        {children}
      </Form>
      {proposal.value && (
        <Review
          proposal={proposal.value}
          onClose={() => (proposal.value = undefined)}
          onSent={onSent}
        />
      )}
    </>
  );
}

function Review({
  proposal,
  onClose,
  onSent,
}: {
  proposal: Proposal;
  onClose: () => void;
  onSent?: () => void;
}) {
  const { kind, facts, warning, score } = proposal;
  const { problem, isBusy, run } = useAttempt();
  const confirm = async () => {
    await whileSending(proposal.run);
    notify(t(`notes.${kind}.done`));
    onSent?.();
    onClose();
  };
  return (
    <Dialog title={t(`notes.${kind}`)} onClose={onClose}>
      <div class="notes-facts">
        <Facts facts={facts} />
      </div>
      <p class="muted">{t(`notes.${kind}.public`)}</p>
      {typeof score === "string" ? (
        <Problem text={t("notes.unscored", { reason: score })} />
      ) : (
        score && <Score score={score} />
      )}
      {warning && <p class="warning">{warning}</p>}
      {sending.value && <Progress stage={sending.value} />}
      <Problem text={problem} />
      <button
        type="button"
        class="primary"
        disabled={isBusy}
        onClick={problem ? onClose : () => run(confirm)}
      >
        {t(problem ? "notes.back" : "notes.confirm")}
      </button>
    </Dialog>
  );
}

/** The order that this tab is sending, or that any tab has left open. */
export function UnderWay({ wallet: { holdings, journal, scan } }: { wallet: Wallet }) {
  const { problem, run } = useAttempt();
  const { pending } = journal;
  if (sending.value)
    return (
      <div class="card">
        <Progress stage={sending.value} />
      </div>
    );
  if (!pending) return null;
  const [{ order }, left] = [pending, sizeLeft(pending, scan)];
  const finish = async () => {
    await whileSending((onStage) => send(holdings, { journal, pending }, onStage));
    notify(t(`notes.${order.kind}.done`));
  };
  const dismiss = () =>
    whileSending(async () => void (await writeJournal(holdings, journal, null)));
  const done = {
    name: t("notes.pending.part"),
    value: percent(ppmOf(order.size - left, order.size), 0),
  };
  return (
    <section class="card stack notes-facts notes-pending" aria-label={t("notes.pending")}>
      <h2>
        {t(left ? "notes.pending.open" : "notes.pending.executed", {
          what: t(`notes.${order.kind}`),
        })}
      </h2>
      <Facts facts={[...factsOf(order), done]} />
      <p class="warning" role="alert">
        {t(left ? "notes.pending.open.about" : "notes.pending.executed.about")}
      </p>
      <Problem text={problem} />
      <div class="row">
        {left > 0n && (
          <button type="button" class="primary" onClick={() => run(finish)}>
            {t("notes.pending.finish")}
          </button>
        )}
        <button type="button" onClick={() => run(dismiss)}>
          {t("notes.pending.dismiss")}
        </button>
      </div>
    </section>
  );
}
