// What the shop's forms and lists share.

import type { Units } from "@outcry/protocol";
import { REMARK_CHARS_MAX } from "@outcry/protocol/shop";
import { type Signal, useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { askToConnect, trader } from "../account/session.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";

export type Option<T> = readonly [value: T, label: string];

interface MenuProps<T> {
  label: string;
  options: readonly Option<T>[];
  value: T;
  onValue: (value: T) => void;
}

/** A labelled list to choose from. Its options may be in others' words. */
export function Menu<T extends string | number>({ label, options, value, onValue }: MenuProps<T>) {
  const id = useId();
  const choose = (at: number) => onValue(options[at]?.[0] ?? value);
  return (
    <div class="shop-field">
      <label for={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => choose(event.currentTarget.selectedIndex)}>
        {options.map(([one, text]) => (
          <option key={one} value={one}>
            {tamed(text)}
          </option>
        ))}
      </select>
    </div>
  );
}

/** The properties with which a control shows and sets a signal. */
export function bound<T>(chosen: Signal<T>) {
  return { value: chosen.value, onValue: (value: T) => (chosen.value = value) };
}

interface RemarkProps {
  label: string;
  text: Signal<string>;
  rows?: number;
  required?: boolean;
  maxLength?: number;
}

/** A labelled field for a few lines. */
export function RemarkField({ label, text, ...area }: RemarkProps) {
  const id = useId();
  return (
    <div class="shop-field">
      <label for={id}>{label}</label>
      <textarea
        id={id}
        dir="auto"
        rows={3}
        maxLength={REMARK_CHARS_MAX}
        value={text.value}
        onInput={(event) => (text.value = event.currentTarget.value)}
        {...area}
      />
    </div>
  );
}

interface FormProps {
  verb: string;
  work: () => Promise<unknown>;
  onDone?: () => void;
  children?: ComponentChildren;
}

/** A form that needs a trading key, is sent once, and shows why it has failed. */
export function ActionForm({ verb, work, onDone, children }: FormProps) {
  const { problem, isBusy, run } = useAttempt();
  const submit = (event: Event) => {
    event.preventDefault();
    if (trader.value) void run(() => work().then(onDone));
    else askToConnect();
  };
  return (
    <form class="stack" onSubmit={submit}>
      {children}
      <Problem text={problem} />
      <button type="submit" class="primary" aria-busy={isBusy}>
        {isBusy ? t("shop.working") : trader.value ? verb : t("shop.connect")}
      </button>
    </form>
  );
}

interface PagedProps<Page> {
  load: (from?: Units) => Promise<Page>;
  from?: Units;
  repetition?: Parameters<typeof useLoaded>[2];
  children: (page: Page) => ComponentChildren;
}

/** A page of a list, and a button that appends the next. Give it a `key` for what it loads. */
export function Paged<Page extends { next: Units | null }>(props: PagedProps<Page>) {
  const { load, from, repetition, children } = props;
  const page = useLoaded(() => load(from), [from], repetition);
  const wantsMore = useSignal(false);
  const next = page.value?.next ?? null;
  return (
    <>
      <Loaded from={page}>{children}</Loaded>
      {next !== null && wantsMore.value && <Paged {...props} from={next} />}
      {next !== null && !wantsMore.value && (
        <button type="button" class="shop-more" onClick={() => (wantsMore.value = true)}>
          {t("shop.more")}
        </button>
      )}
    </>
  );
}
