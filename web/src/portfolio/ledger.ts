// An owner's ledger: the node's pages, what the vault's logs add, and the check of their sum.
// outcry/client/ledger has the same for the command.

import type { Api, LedgerEntry, LedgerPage, Token } from "@outcry/protocol";
import type { Move } from "@outcry/protocol/vault";
import { entryOf, Remainder, signed } from "./entries.ts";
import { BrokenList } from "./history.ts";

const PAGE_ROWS = 1_000;
const CLOCK_SKEW_MS_MAX = 600_000; // a payout that is so much older than a withdrawal is another's

type Entries = AsyncGenerator<LedgerEntry>;
export type Pages = (cursor?: string) => Promise<LedgerPage>;

export function pagesOf(api: Api, owner: string): Pages {
  return (cursor) => api.get(`/v1/owners/${owner}/ledger`, { limit: PAGE_ROWS, cursor });
}

/** An owner's deposits and payouts on the chain. */
export class VaultHistory {
  /** What no node lists: emergency exits, refunds, and refunded deposits never credited. */
  readonly unlisted: LedgerEntry[] = [];
  readonly #unmatched = new Map<string, LedgerEntry[]>();
  readonly #uncredited = new Set<bigint>();
  readonly #consumed: number;

  /** The node has credited the deposits among the first `consumed` entries of the inbox. */
  constructor(consumed = 0) {
    this.#consumed = consumed;
  }

  /** Newest first. `account` is the number of the owner's account, or empty for another's. */
  add(move: Move, account: string, { decimals, symbol }: Token): void {
    if (move.kind === "refund" && move.number >= this.#consumed) this.#uncredited.add(move.number);
    const isDeposit = move.kind === "deposit";
    const reference = isDeposit ? `inbox entry ${move.number}` : `to ${move.account}`;
    const entry = entryOf(
      { time_ms: move.timeMs, type: move.kind, category: "transfer", account, reference },
      [signed(isDeposit ? move.units : -move.units, decimals), symbol],
    );
    if (move.fee) Object.assign(entry, { fee: signed(move.fee, decimals), fee_token: symbol });
    const key = keyOf(entry);
    entry.reference = account ? move.transaction : `${move.transaction} ${reference}`;
    const isListed = isDeposit ? !this.#uncredited.has(move.number) : move.kind === "withdrawal";
    if (isListed) this.#unmatched.set(key, [...(this.#unmatched.get(key) ?? []), entry]);
    else this.unlisted.push(entry);
  }

  /** Gives a deposit or a paid withdrawal its transaction. Call it for the newest first. */
  amend(entry: LedgerEntry): LedgerEntry {
    const alike = this.#unmatched.get(keyOf(entry)) ?? [];
    const [found] = alike;
    if (!found || (entry.sent && timeOf(found) < timeOf(entry) - CLOCK_SKEW_MS_MAX)) return entry;
    alike.shift();
    return { ...entry, reference: found.reference };
  }

  /** The deposits and withdrawals before a time that `amend` has not seen. */
  unmatched(beforeMs: number): LedgerEntry[] {
    return [...this.#unmatched.values()].flat().filter((one) => timeOf(one) < beforeMs);
  }
}

/** The node's entries, the vault's from before its history, and last what they leave open. */
export async function* balanced(pages: Pages, first: LedgerPage, vault: VaultHistory): Entries {
  const left = new Remainder(first.totals.map(({ amount, token }) => [amount, token]));
  const completeMs = Number(first.complete_from_ms);
  let oldestMs = Number(first.time_ms);
  for await (const entry of withVault(listed(pages, first), vault, completeMs)) {
    left.subtract(entry);
    oldestMs = timeOf(entry);
    yield entry;
  }
  const time_ms = Math.max(0, Math.min(oldestMs, completeMs || oldestMs) - 1);
  const named = { time_ms, type: "opening balance", account: "0", reference: "" };
  yield* left.amounts().map((money) => entryOf({ ...named, category: "unrecorded" }, money));
}

/** Merges further entries into a list that has its newest first. */
export async function* merged(entries: Entries, others: readonly LedgerEntry[]): Entries {
  const further = [...others].sort((one, other) => timeOf(other) - timeOf(one)).values();
  let next = further.next();
  for await (const entry of entries) {
    for (; !next.done && timeOf(next.value) >= timeOf(entry); next = further.next()) {
      yield next.value;
    }
    yield entry;
  }
  if (!next.done) yield* [next.value, ...further];
}

async function* listed(pages: Pages, first: LedgerPage): Entries {
  const cursors = new Set<string>();
  for (let page = first; ; page = await pages(page.next)) {
    yield* [...page.unrealised, ...page.entries];
    if (page.next === null) return;
    if (cursors.has(page.next) || page.entries.length === 0) throw new BrokenList();
    cursors.add(page.next);
  }
}

async function* withVault(entries: Entries, vault: VaultHistory, completeMs: number): Entries {
  let next = await entries.next();
  for (; !next.done && timeOf(next.value) >= completeMs; next = await entries.next()) {
    yield vault.amend(next.value);
  }
  yield* merged(entries, [...(next.done ? [] : [next.value]), ...vault.unmatched(completeMs)]);
}

function keyOf(one: LedgerEntry): string {
  const { type, reference, received, received_token, sent, sent_token, fee } = one;
  return [type, reference, received, received_token, sent, sent_token, fee].join();
}

function timeOf({ time_ms }: LedgerEntry): number {
  return Number(time_ms);
}
