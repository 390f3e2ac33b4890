// Changing the price and the size of an order in its row.

import { STEPS_MAX } from "@outcry/protocol";
import type { Signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "../app/texts.ts";
import type { InMarket } from "./cells.tsx";
import { levelOf, type Order } from "./order.ts";
import { type Measure, StepField } from "./StepField.tsx";
import { changeOrder } from "./sending.ts";
import { steps } from "./ticket.ts";
import { lotsText } from "./wording.ts";

/** The order whose row has fields, and what stands in them. */
export interface Editing extends Record<Measure, string> {
  key: string;
}

interface Props {
  row: InMarket<Order>;
  editing: Signal<Editing | null>;
}

export function editingOf(row: InMarket<Order>): Editing {
  const { grid } = row.listed;
  const size = row.size === STEPS_MAX ? "" : grid.size(row.size);
  return { key: row.key, price: grid.price(levelOf(row)), size };
}

export function ChangeField({ row, editing, measure }: Props & { measure: Measure }) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (measure !== "price") return;
    input.current?.focus();
    input.current?.select();
  }, []);
  const typed = editing.value;
  if (!typed) return null;
  const { size } = wanted(row, typed);
  const isTooSmall = measure === "size" && size > 0 && size <= row.filled;
  const filled = lotsText(row.listed, row.filled);
  const submit = (event: Event) => {
    event.preventDefault();
    save({ row, editing });
  };
  const leave = (event: KeyboardEvent) => {
    if (event.key === "Escape") editing.value = null;
  };
  return (
    <form class="in-place" onSubmit={submit} onKeyDown={leave}>
      <StepField
        label={t(`orders.change.${measure}`)}
        market={row.listed}
        measure={measure}
        value={typed[measure]}
        placeholder={row.size === STEPS_MAX && measure === "size" ? t("orders.all") : ""}
        problem={isTooSmall ? t("orders.change.tooSmall", { filled }) : undefined}
        isNarrow
        inputRef={input}
        onValue={(text) => (editing.value = { ...typed, [measure]: text })}
      />
    </form>
  );
}

export function ChangeButtons({ row, editing }: Props) {
  const isValid = editing.value !== null && wanted(row, editing.value).isValid;
  return (
    <>
      <button type="button" disabled={!isValid} onClick={() => save({ row, editing })}>
        {t("orders.change.save")}
      </button>
      <button type="button" class="quiet" onClick={() => (editing.value = null)}>
        {t("orders.change.discard")}
      </button>
    </>
  );
}

function wanted({ listed: { grid }, filled, size: before }: InMarket<Order>, typed: Editing) {
  const level = steps(grid.ticks(typed.price));
  const isWhole = before === STEPS_MAX && typed.size.trim() === "";
  const size = isWhole ? STEPS_MAX : steps(grid.lots(typed.size));
  return { level, size, isValid: level > 0 && size > filled };
}

function save({ row, editing }: Props): void {
  const typed = editing.peek();
  const requested = typed && wanted(row, typed);
  if (!requested?.isValid) return;
  editing.value = null;
  void changeOrder(row.key, requested.level, requested.size);
}
