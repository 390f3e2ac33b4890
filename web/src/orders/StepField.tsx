// A field for a price or a size. Arrow keys move it by one step, and for a number between two
// steps it offers both.

import { type Market, type Reading, STEPS_MAX } from "@outcry/protocol";
import type { ComponentChildren, Ref } from "preact";
import { t } from "../app/texts.ts";
import { Field } from "../ui/Field.tsx";
import { grouped } from "../ui/format.ts";

const ARROWS: Record<string, number> = { ArrowUp: 1, ArrowDown: -1 };

export type Measure = "price" | "size";

interface Props {
  label: string;
  market: Pick<Market, "grid" | "base" | "quote">;
  measure: Measure;
  value: string;
  onValue: (text: string) => void;
  /** The steps at which arrow keys begin in an empty field. */
  from?: number | null;
  placeholder?: string;
  problem?: string;
  disabled?: boolean;
  autofocus?: boolean;
  suffix?: ComponentChildren;
  isNarrow?: boolean;
  inputRef?: Ref<HTMLInputElement>;
}

export function StepField({ market, measure, from, problem, isNarrow, ...field }: Props) {
  const { grid, base, quote } = market;
  const reading = measure === "price" ? grid.ticks(field.value) : grid.lots(field.value);
  const unit = (measure === "price" ? quote : base).symbol;
  const invalid = t("orders.field.invalid", { unit, most: grouped(grid[measure](STEPS_MAX)) });
  const write = (steps: number) => field.onValue(grid[measure](steps));
  const onKeyDown = (event: KeyboardEvent) => {
    const steps = stepped(reading, event.key, from);
    if (steps === null) return;
    event.preventDefault();
    write(steps);
  };
  const neighbours = reading.kind === "between" && (
    <span class="neighbours">
      {t("orders.field.between", { step: grid[measure](1) })}
      {[reading.below, reading.above].filter(Boolean).map((steps) => (
        <button key={steps} type="button" onClick={(event) => choose(event, () => write(steps))}>
          {grid[measure](steps)}
        </button>
      ))}
    </span>
  );
  return (
    <Field
      suffix={isNarrow ? "" : undefined}
      {...field}
      unit={unit}
      onKeyDown={onKeyDown}
      problem={neighbours || (reading.kind === "invalid" ? invalid : problem)}
    />
  );
}

/** Where an arrow key leads; null for other keys, and for a text that is no number. */
export function stepped(reading: Reading, key: string, from?: number | null): number | null {
  const by = ARROWS[key];
  if (!by || reading.kind === "invalid") return null;
  if (reading.kind === "empty") return from ?? 1;
  const steps =
    reading.kind === "exact" ? reading.value + by : by > 0 ? reading.above : reading.below;
  return Math.min(STEPS_MAX, Math.max(1, steps));
}

/** The button is about to go, so the focus returns to its field. */
function choose({ currentTarget }: { currentTarget: HTMLElement }, write: () => void): void {
  currentTarget.closest(".field")?.querySelector("input")?.focus();
  write();
}
