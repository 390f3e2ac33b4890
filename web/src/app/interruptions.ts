// Work that a reload ends, such as waiting for a wallet. The reloaded tab says what did not happen.

import { notify } from "./notices.ts";

const PLACE = "outcry.interrupted";

/** What to say for each piece of work that is running, the oldest first. */
const running = new Set<{ text: string }>();

/** Do `work`. If the tab is reloaded before that has ended, it shows `text`. */
export async function warnIfInterrupted<T>(text: string, work: () => Promise<T>): Promise<T> {
  const entry = { text };
  running.add(entry);
  save();
  try {
    return await work();
  } finally {
    running.delete(entry);
    save();
  }
}

export function reportInterruption(): void {
  try {
    const text = sessionStorage.getItem(PLACE);
    if (text) notify(text, "error");
  } catch {
    // Storage is forbidden.
  }
  save();
}

/** The oldest work includes the rest, so its text is enough. */
function save(): void {
  const [oldest] = running;
  try {
    sessionStorage.setItem(PLACE, oldest?.text ?? "");
  } catch {
    // Storage is forbidden or full.
  }
}
