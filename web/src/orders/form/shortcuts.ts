// The keys of the order form. They work in the form, and while nothing else has a use for them.

import type { RefObject } from "preact";
import { useEffect } from "preact/hooks";
import { market } from "../../app/route.ts";
import { draft, edit, turnTo } from "../draft.ts";
import { stepped } from "../StepField.tsx";
import { type Draft, UNSET } from "../ticket.ts";

const SIDES: Record<string, "buy" | "sell"> = { b: "buy", s: "sell" };
const UNIT_BEGUN = /\d[\sa-z]+$/i;
const TYPED_INTO =
  "input:not([type=radio], [type=checkbox]), textarea, select, [contenteditable], [role=combobox]";

/** The last key, if it chose a side in the size field, and the draft before it. */
let turned: { key: string; before: Draft } | null = null;

export function useShortcuts(
  form: RefObject<HTMLFormElement | null>,
  size: RefObject<HTMLInputElement | null>,
) {
  useEffect(() => {
    const hear = (event: KeyboardEvent) => {
      if (form.current && isFor(form.current, event)) press(event, form.current, size.current);
    };
    addEventListener("keydown", hear);
    return () => removeEventListener("keydown", hear);
  }, []);
}

const isInForm = (element: Element) => element.closest(".order-form") !== null;

function isFor(form: HTMLFormElement, event: KeyboardEvent): boolean {
  const { target, ctrlKey, metaKey, altKey, isComposing, defaultPrevented } = event;
  if (ctrlKey || metaKey || altKey || isComposing || defaultPrevented) return false;
  const above = document.querySelectorAll("dialog[open]");
  if ([...above].some((layer) => !layer.contains(form))) return false;
  return target instanceof Element && (isInForm(target) || !target.closest(TYPED_INTO));
}

/** Only the "t" of "0.5btc" shows that its "b" was no shortcut; then this takes that back. */
function continuesUnit(event: KeyboardEvent): boolean {
  if (!turned || event.key === "Shift") return false;
  const [letters, { before }] = [turned.key + event.key, turned];
  turned = null;
  const isUnit = market.peek().base.symbol.toUpperCase().startsWith(letters.toUpperCase());
  if (!isUnit || draft.peek().size !== before.size) return false;
  event.preventDefault();
  turnTo(before.side);
  edit({ size: before.size + letters });
  return true;
}

function press(event: KeyboardEvent, form: HTMLFormElement, size: HTMLInputElement | null): void {
  const { key, target } = event;
  if (continuesUnit(event)) return;
  const side = SIDES[key.toLowerCase()];
  // The letters of "600 USD" are a unit, and must not turn a purchase into a sale.
  if (side && target instanceof HTMLInputElement && UNIT_BEGUN.test(target.value)) return;
  if (side) {
    event.preventDefault();
    if (target === size && size?.value) turned = { key, before: draft.peek() };
    turnTo(side);
    size?.focus();
    size?.select();
  } else if (key === "Escape" && !form.closest("dialog")) {
    edit({ ...UNSET, price: "", isPriceChosen: false });
    if (target instanceof HTMLElement && isInForm(target)) target.blur();
  } else if (target === document.body) {
    // Buttons, tabs and lists have their own use for Enter and the arrows.
    const { grid } = market.peek();
    const ticks = stepped(grid.ticks(draft.peek().price), key);
    if (key === "Enter") form.requestSubmit();
    if (ticks === null || draft.peek().type !== "limit") return;
    event.preventDefault();
    edit({ price: grid.price(ticks), isPriceChosen: true });
  }
}
