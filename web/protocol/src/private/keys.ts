// Which keys may chat for accounts: what the chain said when it was last asked.

import { forgetOldest } from "./bounded.ts";
import type { Authorize } from "./credentials.ts";
import type { ChatKeys } from "./proofs.ts";

const KNOWN_MS_MAX = 600_000; // older knowledge is renewed, so that a revoked key is ignored
const ASKED_MS_MIN = 10_000; // so long nobody is asked for again, whatever others write
const FAILED_MS_MAX = 120_000; // a failure that was not repeated for so long is over
const ASKING_ITEMS_MAX = 3; // at once: a browser has six connections to a node, also for orders
const ACCOUNTS_ITEMS_MAX = 4_096; // more: the one known longest is forgotten, and asked for again

/** Tells the proven keys of an account; null where there is no such account. */
export type AskKeys = (account: string) => Promise<ChatKeys | null>;

export type KnownKeys = Map<string, { askedMs: number; untilMs: ChatKeys }>;

export class Keys {
  readonly #known: KnownKeys;
  readonly #ask: AskKeys;
  readonly #wanted = new Set<string>();
  readonly #failed = new Map<string, { atMs: number; error: unknown }>();

  constructor(known: KnownKeys, ask: AskKeys) {
    this.#known = known;
    this.#ask = ask;
  }

  /** Where it does not say yes, `lookUp` may learn more. */
  readonly authorize: Authorize = (account, key, timeMs) => {
    const known = this.#known.get(account);
    if (timeMs < (known?.untilMs.get(key) ?? 0)) return true;
    this.#want(account, ASKED_MS_MIN);
    return known?.untilMs.size ? false : null;
  };

  /** The keys that may chat for an account now. */
  of(account: string): string[] {
    const ends = [...(this.#known.get(account)?.untilMs ?? [])];
    return ends.filter(([, endMs]) => endMs > Date.now()).map(([key]) => key);
  }

  /** Why an account could not be looked up lately; null if all could. */
  get failure(): unknown {
    const failed = [...this.#failed.values()];
    return failed.findLast(({ atMs }) => Date.now() - atMs < FAILED_MS_MAX)?.error ?? null;
  }

  /** Looks up those of the accounts that were not looked up for long. */
  async renew(accounts: Iterable<string>): Promise<void> {
    for (const account of accounts) this.#want(account, KNOWN_MS_MAX);
    await this.lookUp();
  }

  /**
   * Looks up all accounts whose keys were missing; whether there were any. Several at once,
   * because each waits for the same state to be signed. Failures are left for later.
   */
  async lookUp(): Promise<boolean> {
    const requested = [...this.#wanted];
    this.#wanted.clear();
    const rest = requested.values();
    const askRest = async () => {
      for (const account of rest) {
        await this.learn(account).catch((error) => {
          this.#failed.set(account, { atMs: Date.now(), error });
        });
      }
    };
    await Promise.all(Array.from({ length: ASKING_ITEMS_MAX }, askRest));
    forgetOldest(this.#failed, ACCOUNTS_ITEMS_MAX);
    return requested.length > 0;
  }

  async learn(account: string): Promise<void> {
    const fetched = await this.#ask(account);
    const [untilMs, askedMs] = [this.#known.get(account)?.untilMs ?? new Map(), Date.now()];
    this.#failed.delete(account);
    this.#known.delete(account);
    this.#known.set(account, { askedMs, untilMs });
    forgetOldest(this.#known, ACCOUNTS_ITEMS_MAX);
    if (fetched === null) return; // nobody can prove that there is none
    for (const [key, endMs] of untilMs) untilMs.set(key, Math.min(endMs, askedMs));
    for (const [key, endMs] of fetched) untilMs.set(key, endMs);
  }

  #want(account: string, ageMs: number): void {
    const isOld = Date.now() - (this.#known.get(account)?.askedMs ?? 0) >= ageMs;
    const isRested = Date.now() - (this.#failed.get(account)?.atMs ?? 0) >= ASKED_MS_MIN;
    if (isOld && isRested) this.#wanted.add(account);
  }
}
