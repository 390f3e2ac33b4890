// Asks the user what no node can prove, before anything is signed that depends on it.

import type { Question } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { network } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { lazy } from "../ui/lazy.tsx";

export const Confirmation = lazy(async () => (await import("./Confirmation.tsx")).Confirmation);

const open = signal<{ question: Question; close: () => void } | null>(null);

// Calls that come while the dialog is open share its answer, and fail if that is not enough.
let answered: Promise<void> | undefined;
network.pins.ask = (question) => {
  answered ??= new Promise<void>((close) => {
    open.value = { question, close };
  }).finally(() => {
    open.value = null;
    answered = undefined;
  });
  return answered;
};

export function QuestionDialog() {
  if (!open.value) return null;
  const { question, close } = open.value;
  return (
    <Dialog
      title={t(typeof question === "string" ? "trust.network" : "trust.terms")}
      onClose={close}
    >
      <Confirmation question={question} onDone={close} />
    </Dialog>
  );
}
