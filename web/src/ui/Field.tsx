// A labelled field for a number or a short text, with its unit and what is wrong with it.

import { meaningsOf } from "@outcry/protocol";
import type { ComponentChildren, Ref } from "preact";
import { useId } from "preact/hooks";
import { t } from "../app/texts.ts";
import { bareNumber } from "./pasted.ts";

const CHARACTERS_MAX = 200;
const IS_POINT_FOR_THOUSANDS = (1_000_000).toLocaleString().includes(".");

interface Props {
  label: string;
  value: string;
  onValue: (text: string) => void;
  /** A field with a unit is for a number, which may be entered with that unit. */
  unit?: string;
  /** What is shown in place of the unit. */
  suffix?: ComponentChildren;
  problem?: ComponentChildren;
  placeholder?: string;
  inputMode?: "decimal" | "numeric" | "text" | "url" | "search";
  isSecret?: boolean;
  disabled?: boolean;
  autofocus?: boolean;
  inputRef?: Ref<HTMLInputElement>;
  onKeyDown?: (event: KeyboardEvent) => void;
}

export function Field({
  label,
  onValue,
  unit,
  suffix,
  problem,
  inputRef,
  isSecret,
  ...input
}: Props) {
  const id = useId();
  const [small, large] = unit ? meaningsOf(input.value) : [];
  const objection = small && large ? t("ui.number.ambiguous", { small, large }) : problem;
  const enter = (text: string) => onValue(unit ? bareNumber(text, unit) : text);
  return (
    <div class="field">
      <div class="field-box">
        <label for={id}>{label}</label>
        <input
          id={id}
          ref={inputRef}
          {...(isSecret ? { type: "password" } : { type: "text" })}
          inputMode="decimal"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          maxLength={CHARACTERS_MAX}
          aria-invalid={Boolean(objection)}
          aria-describedby={`${id}-problem`}
          onInput={(event) => enter(event.currentTarget.value)}
          {...input}
        />
        {suffix ?? (unit && <span class="muted">{unit}</span>)}
      </div>
      <div id={`${id}-problem`} class="problem" aria-live="polite">
        {objection}
        {unit && <PointWarning text={input.value.trim()} />}
      </div>
    </div>
  );
}

/** Says how "1.500" is read, if the browser's language would read it as 1500. */
export function PointWarning({ text }: { text: string }) {
  if (!IS_POINT_FOR_THOUSANDS || !/^[1-9]\d{0,2}\.\d{3}$/.test(text)) return null;
  const values = { small: Number(text).toLocaleString(), large: text.replace(".", "") };
  return <p class="warning">{t("ui.number.point", values)}</p>;
}
