// Short messages at the edge of the page, which screen readers say aloud.

import { Refused } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { capitalised } from "../ui/format.ts";
import { t } from "./texts.ts";

export interface Notice {
  id: number;
  text: string;
  tone: "news" | "error";
}

export const NOTICES_MAX = 3; // more: the oldest goes
const SHOWN_MS = { news: 5_000, error: 20_000 };
const REASON_CHARACTERS_MAX = 600;

export const notices = signal<Notice[]>([]);
let count = 0;

export function notify(text: string, tone: Notice["tone"] = "news"): void {
  const id = ++count;
  const others = notices.peek().filter((notice) => notice.text !== text);
  notices.value = [...others, { id, text, tone }].slice(-NOTICES_MAX);
  setTimeout(() => dismiss(id), SHOWN_MS[tone]);
}

export function notifyError(error: unknown): void {
  notify(explain(error), "error");
}

export function dismiss(id: number): void {
  notices.value = notices.peek().filter((notice) => notice.id !== id);
}

/** Remove a notice that is no longer true. */
export function retract(text: string): void {
  notices.value = notices.peek().filter((notice) => notice.text !== text);
}

/** What went wrong, and for a refusal what to do next. */
export function explain(error: unknown): string {
  const { message = error } = Object(error) as { message?: unknown }; // wallets throw plain objects
  const sentence = capitalised(String(message));
  const text =
    error instanceof Refused && error.next
      ? t("app.refused", {
          message: sentence.replace(/\.$/, ""),
          next: error.next,
          code: error.code,
        })
      : sentence;
  return text.slice(0, REASON_CHARACTERS_MAX);
}
