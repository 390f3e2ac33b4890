// The controls of the seller's forms, with labels above them.

import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { askToDeposit, balances } from "../../account/session.ts";
import { network } from "../../app/connection.ts";
import { PointWarning } from "../../ui/Field.tsx";
import { bareNumber } from "../../ui/pasted.ts";
import { Menu } from "../controls.tsx";
import { LABEL_CHARS_MAX } from "./limits.ts";
import { drawPicture, SIDES } from "./pictures.ts";
import { money, type Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

interface Bound<T> {
  label: ComponentChildren;
  value: T;
  onValue: (value: T) => void;
}

interface EntryProps extends Bound<string> {
  hint?: string;
  problem?: string | false;
  placeholder?: string;
  maxLength?: number;
  /** With rows it takes several lines. */
  rows?: number;
  /** With a unit, also an empty one, it takes a number. */
  unit?: string;
}

export function Entry({ label, onValue, hint, problem, rows, unit, ...given }: EntryProps) {
  const id = useId();
  const input = {
    id,
    maxLength: LABEL_CHARS_MAX,
    autocomplete: "off",
    dir: "auto" as const,
    "aria-invalid": Boolean(problem),
    "aria-describedby": `${id}-note`,
    onInput: ({ currentTarget: { value } }: { currentTarget: { value: string } }) =>
      onValue(unit ? bareNumber(value, unit) : value),
    ...given,
  };
  return (
    <div class="selling-entry">
      <label for={id}>{label}</label>
      <div class="field-box">
        {rows ? (
          <textarea rows={rows} {...input} />
        ) : (
          <input type="text" inputMode={unit === undefined ? "text" : "decimal"} {...input} />
        )}
        {unit && <span class="muted">{unit}</span>}
      </div>
      <p id={`${id}-note`} class={problem ? "problem" : "report-note"}>
        {problem || hint}
      </p>
      {unit !== undefined && <PointWarning text={given.value.trim()} />}
    </div>
  );
}

export function TokenMenu(props: Omit<Bound<string>, "label">) {
  const options = network.tokens.map(({ symbol }) => [symbol, symbol] as const);
  return <Menu label={t("selling.token")} options={options} {...props} />;
}

export function Check({
  label,
  value,
  onValue,
  disabled,
}: Bound<boolean> & { disabled?: boolean }) {
  return (
    <label class="selling-check">
      <input type="checkbox" checked={value} disabled={disabled} onChange={() => onValue(!value)} />
      <span>{label}</span>
    </label>
  );
}

interface PickerProps {
  label: string;
  accept?: string;
  multiple?: boolean;
  disabled?: boolean;
  onFiles: (files: File[]) => void;
}

/** A place to click, or to drop files on. */
export function FilePicker({ label, onFiles, ...input }: PickerProps) {
  const take = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    onFiles([...(currentTarget.files ?? [])]);
    currentTarget.value = ""; // so that a corrected file can be chosen again
  };
  return (
    <label class="selling-picker">
      {label}
      <input type="file" onChange={take} {...input} />
    </label>
  );
}

/** A picture from this machine. One that cannot be drawn stays blank. */
export function Preview({ file, label }: { file: File; label: string }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const shown = canvas.current;
    if (shown) drawPicture(shown, file, SIDES.thumbnail).catch(() => (shown.width = 1));
  }, [file]);
  return <canvas ref={canvas} class="selling-preview" role="img" aria-label={label} />;
}

export function Remove({ label, onClick }: { label: string; onClick: () => void }) {
  return (
    <button type="button" class="quiet selling-remove" aria-label={label} onClick={onClick}>
      ×
    </button>
  );
}

/** Says so if the account lacks some of these units of the stake token. */
export function Shortfall({ units, tariff: { stake } }: { units: bigint; tariff: Tariff }) {
  const free = BigInt(balances.value.find(({ token }) => token === stake.id)?.free ?? 0);
  if (free >= units) return null;
  return (
    <p class="row warning">
      {t("selling.shortfall", { amount: money(units - free, stake) })}
      <button type="button" onClick={() => askToDeposit(stake.id)}>
        {t("selling.deposit", { token: stake.symbol })}
      </button>
    </p>
  );
}
