// A dialog with a form that sends something once, and stays open if that is refused.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { t } from "../app/texts.ts";
import { Dialog } from "../ui/Dialog.tsx";
import { Written } from "../ui/Written.tsx";
import { failureText } from "./wording.ts";

interface Props {
  title: string;
  verb: string;
  /** Null while the form cannot be sent. */
  work: (() => Promise<void> | void) | null;
  onClose: () => void;
  children: ComponentChildren;
}

export function Errand({ title, verb, work, onClose, children }: Props) {
  const isBusy = useSignal(false);
  const problem = useSignal("");
  const submit = async (event: Event) => {
    event.preventDefault();
    if (!work || isBusy.value) return;
    isBusy.value = true;
    problem.value = "";
    try {
      await work();
      onClose();
    } catch (error) {
      problem.value = failureText(error);
      isBusy.value = false;
    }
  };
  return (
    <Dialog title={title} onClose={onClose}>
      <form class="stack errand" onSubmit={submit}>
        {children}
        <p class="problem" role="alert">
          <Written text={problem.value} />
        </p>
        <button type="submit" class="primary" disabled={!work} aria-busy={isBusy.value}>
          {isBusy.value ? t("orders.status.sending") : verb}
        </button>
      </form>
    </Dialog>
  );
}
