// The positions of the viewing key that a visitor has given. The key is in this tab's memory only.

import { pause } from "@outcry/protocol";
import type { OwnPosition, OwnPositions, ProvenLog } from "@outcry/protocol/loans";
import { signal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { t } from "./texts.ts";

const FOLLOW_MS = 2_000;

export interface Progress {
  stage: "fetching" | "reading";
  done: number;
  total: number;
}

export interface Sight {
  /** null until the whole log has been read once. */
  positions: OwnPosition[] | null;
  /** So many of the log lie behind the positions. */
  entries: number;
  progress?: Progress;
  error?: unknown;
}

const NOTHING_SEEN: Sight = { positions: null, entries: 0 };

export const reader = signal<OwnPositions | null>(null);
export const sight = signal(NOTHING_SEEN);
/** While it is, the private wallet fills `sight`. */
export const isWalletOpen = signal(false);
let log: ProvenLog | undefined; // is the same for every key

/** Throws a sentence for people if the text is no viewing key. */
export async function takeKey(text: string): Promise<void> {
  const loans = await import("@outcry/protocol/loans");
  log ??= new loans.ProvenLog(api, network);
  try {
    reader.value = new loans.OwnPositions(loans.readViewingKey(text));
  } catch (error) {
    throw error instanceof loans.KeyMistyped ? new Error(t(`loans.key.${error.mistake}`)) : error;
  }
}

export function forgetKey(): void {
  reader.value = null;
  sight.value = NOTHING_SEEN;
}

/** Keep `sight` up to date. Returns how to stop. */
export function follow(own: OwnPositions): () => void {
  const wish = new AbortController();
  const isWanted = () => !wish.signal.aborted && reader.peek() === own;
  const show = (news: Partial<Sight>) => {
    const { positions, entries, error } = sight.peek();
    if (isWanted()) sight.value = { positions, entries, error, ...news };
  };
  const look = async (proven: ProvenLog) => {
    await proven.catchUp((done, total) => show({ progress: { stage: "fetching", done, total } }));
    await own.readAll(proven.events, (done, total) => {
      wish.signal.throwIfAborted();
      show({ progress: { stage: "reading", done, total } });
    });
    show({ positions: own.all(), entries: proven.entries, error: undefined });
  };
  const run = async () => {
    while (log && isWanted()) {
      await look(log).catch((error) => show({ error }));
      await pause(FOLLOW_MS);
    }
  };
  void run();
  return () => wish.abort();
}
