// The parts that the forms of the private wallet share.

import type { Signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import type { Stage } from "./session.ts";
import { t } from "./texts.ts";

interface FormProps {
  action: string;
  onSubmit: () => Promise<unknown>;
  children?: ComponentChildren;
}

export function Form({ action, onSubmit, children }: FormProps) {
  const { problem, isBusy, run } = useAttempt();
  const submit = (event: Event) => {
    event.preventDefault();
    void run(onSubmit);
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Problem text={problem} />
      <button type="submit" class="primary" aria-busy={isBusy}>
        {action}
      </button>
    </form>
  );
}

/** The properties by which a control shows and changes a signal. */
export function bound<T>(held: Signal<T>) {
  return { value: held.value, onValue: (value: T) => (held.value = value) };
}

interface SelectProps<T> {
  label: string;
  options: readonly { value: T; label: string }[];
  value: T;
  onValue: (value: T) => void;
}

export function Select<T>({ label, options, value, onValue }: SelectProps<T>) {
  const choose = (at: number) => options[at] && onValue(options[at].value);
  return (
    <select
      class="notes-select"
      aria-label={label}
      value={String(value)}
      onChange={({ currentTarget }) => choose(currentTarget.selectedIndex)}
    >
      {options.map((option) => (
        <option key={String(option.value)} value={String(option.value)}>
          {option.label}
        </option>
      ))}
    </select>
  );
}

export function Checkbox({ label, checked }: { label: string; checked: Signal<boolean> }) {
  return (
    <label class="notes-check">
      <input
        type="checkbox"
        checked={checked.value}
        onChange={({ currentTarget }) => (checked.value = currentTarget.checked)}
      />
      {label}
    </label>
  );
}

export function Progress({ stage: [name, done, total] }: { stage: Stage }) {
  const text = t(`notes.stage.${name}`);
  return (
    <div class="stack notes-progress">
      <p aria-live="polite">{text}</p>
      <progress key={total > 0} aria-label={text} {...(total > 0 && { value: done, max: total })} />
    </div>
  );
}
