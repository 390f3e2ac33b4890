// What the cards of proven markets share.

import type { Signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { askToConnect, trader, wallet } from "../account/session.ts";
import { refreshAll } from "./terms.ts";
import { t } from "./texts.ts";
import { wordFor } from "./wording.ts";

const STATES = ["open", "matched", "committed", "proved", "final"];

interface FormProps {
  action: ComponentChildren;
  /** The class of its button. */
  tone?: string;
  disabled?: boolean;
  onSubmit: () => Promise<unknown>;
  children?: ComponentChildren;
}

/** A form that leads to connecting first, and is sent once at a time. */
export function Form({ action, tone, disabled, onSubmit, children }: FormProps) {
  const { problem, isBusy, run } = useAttempt();
  const submit = (event: Event) => {
    event.preventDefault();
    if (trader.value) void run(onSubmit).then(refreshAll);
    else askToConnect();
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Problem text={problem} />
      <button type="submit" class={tone} disabled={disabled} aria-busy={isBusy}>
        {trader.value ? action : t(wallet.value ? "orders.form.enable" : "orders.form.connect")}
      </button>
    </form>
  );
}

/** The properties by which a control shows and changes a signal. */
export function bound<T>(held: Signal<T>) {
  return { value: held.value, onValue: (value: T) => (held.value = value) };
}

/** How far an order or an entry has come, from the book to a final block. */
export function State({ state }: { state: string }) {
  return (
    <span class="progress">
      <span class="pips" aria-hidden="true">
        {STATES.map((name, at) => (
          <i key={name} class={at <= STATES.indexOf(state) ? "reached" : ""} />
        ))}
      </span>
      <span class={state === "void" ? "down" : ""}>{wordFor("state", state)}</span>
    </span>
  );
}
