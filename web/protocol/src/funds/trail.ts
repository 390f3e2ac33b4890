// What the pool's log shows about the providers of funds: `features.funds.lib.score_trail`.

import type { Api } from "../api.ts";
import { hex } from "../codec.ts";
import type { Amount, Entry, Spending } from "../notes/entries.ts";
import { funds } from "../views/queries.ts";

export const AT_ONCE_MS = 3_600_000;
const EQUAL_FEES_MAX = 4n;
const SIMILAR_PERCENT_MAX = 1n;
const MATCHES_TRIED_MAX = 64;
const OWNERS_PAGE_ITEMS_MAX = 2_000;
const OWNERS_ITEMS_MAX = 1_000_000; // further subaccounts count as owners

/** The units of a token that a proof makes public: `out`, which includes its `fee`. */
export interface Outflow {
  token: number;
  out: bigint;
  fee: bigint;
}

export const outflowOf = ({ token, out, fee }: Spending) => ({ token, out, fee: fee.units });
export const isWithdrawal = ({ recipient }: Spending) => recipient.some(Boolean);
/** The largest amounts that count as equal to an outflow, and as similar. */
export const equalMax = ({ out, fee }: Outflow) => out + EQUAL_FEES_MAX * fee;
export const similarMax = (one: Outflow) => equalMax(one) + (one.out * SIMILAR_PERCENT_MAX) / 100n;

/** A lookup that makes the value of a key at its first use. */
export function table<Key, Value>(make: () => Value): (key: Key) => Value {
  const values = new Map<Key, Value>();
  return (key) => values.get(key) ?? (values.set(key, make()).get(key) as Value);
}

/** The number of items at the start of a sorted list for which `isBefore` holds. */
function bisect<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The owners of the subaccounts in the log, and the treasury, as a node tells them. */
class AccountOwners {
  readonly subaccounts = new Map<string, string>();
  treasury: string | null = null;

  of(account: string): string {
    return this.subaccounts.get(account) ?? account;
  }

  /** Fetch what is new, after fetching entries and before reading them. */
  async update(api: Api): Promise<void> {
    const limit = OWNERS_PAGE_ITEMS_MAX;
    for (let offset = this.subaccounts.size; offset < OWNERS_ITEMS_MAX; offset += limit) {
      const { subaccounts, treasury } = await funds.owners(api, { offset });
      this.treasury = treasury;
      for (const pair of subaccounts.slice(0, limit)) this.subaccounts.set(...pair);
      if (subaccounts.length < limit) return;
    }
  }
}

class TokenTrail {
  /** What each owner has not visibly spent. */
  readonly left = new Map<string, bigint>();
  /** Those of redemptions that were not withdrawn whole, ascending. */
  readonly proceeds: bigint[] = [];
  readonly #shieldings: { timeMs: number; owner: string }[] = [];
  readonly #amounts: { units: bigint; owner: string }[] = [];

  has(owner: string, units: bigint): boolean {
    return (this.left.get(owner) ?? 0n) >= units;
  }

  /** The owner of each amount in a range that was shielded or left. */
  had(least: bigint, most: bigint): string[] {
    return this.#amounts.slice(this.#place(least), this.#place(most + 1n)).map((one) => one.owner);
  }

  since(sinceMs: number): string[] {
    const first = bisect(this.#shieldings, ({ timeMs }) => timeMs < sinceMs);
    return this.#shieldings.slice(first).map(({ owner }) => owner);
  }

  proceedsBelow(units: bigint): number {
    return bisect(this.proceeds, (one) => one < units);
  }

  shield(owner: string, units: bigint, timeMs: number): void {
    this.#shieldings.push({ timeMs, owner });
    if (this.left.has(owner)) this.#amounts.splice(this.#place(units), 0, { units, owner });
    this.change(owner, units);
  }

  change(owner: string, by: bigint): void {
    const units = (this.left.get(owner) ?? 0n) + by;
    this.left.set(owner, units);
    this.#amounts.splice(this.#place(units), 0, { units, owner });
  }

  withdraw(outflow: Outflow, recipient: string): void {
    const { out } = outflow;
    const matches = this.had(out, equalMax(outflow));
    const [only, other] = new Set(matches.filter((owner) => this.has(owner, out)));
    if (this.has(recipient, out)) this.change(recipient, -out);
    else if (only && !other && matches.length <= MATCHES_TRIED_MAX) this.change(only, -out);
    const place = this.proceedsBelow(out);
    if (place < this.proceedsBelow(similarMax(outflow) + 1n)) this.proceeds.splice(place, 1);
  }

  #place(least: bigint): number {
    return bisect(this.#amounts, ({ units }) => units < least);
  }
}

/** The trades of one size. A purchase from notes has no owner. */
interface SizeTrail {
  bought: { timeMs: number; owner?: string }[];
  redeemed: number;
}

/** An observer's record of the log so far. */
export class FundTrail {
  readonly owners = new AccountOwners();
  readonly token = table<number, TokenTrail>(() => new TokenTrail());
  readonly pairs = new Map<number, [number, number]>();
  readonly fund = table(() => ({
    supply: 0n,
    size: table<bigint, SizeTrail>(() => ({ bought: [], redeemed: 0 })),
  }));
  readonly #paidMs = new Map<string, number>();
  #base: Outflow = { token: 0, out: 0n, fee: 0n };

  read(entry: Entry): void {
    const { timeMs } = entry;
    if (entry.kind === "fund") this.pairs.set(entry.fund.fund, [entry.fund.base, entry.fund.quote]);
    if (entry.kind === "shielding") {
      const owner = this.owners.of(hex(entry.account));
      if (this.pairs.has(entry.token)) this.#issue(entry, { timeMs, owner });
      else this.token(entry.token).shield(owner, entry.units, timeMs);
    }
    if (entry.kind !== "spending") return;
    if (entry.fund) this.#trade(entry, timeMs);
    else if (isWithdrawal(entry)) {
      const recipient = this.owners.of(hex(entry.recipient));
      this.#paidMs.set(recipient, timeMs);
      this.token(entry.token).withdraw(outflowOf(entry), recipient);
    }
  }

  /** Both outflows of a purchase whose first entry was read last. */
  outflows(second: Spending): Outflow[] {
    return [this.#base, outflowOf(second)];
  }

  canPay(owner: string, outflows: readonly Outflow[]): boolean {
    return outflows.every(({ token, out }) => this.token(token).has(owner, out));
  }

  /** Whether an owner has got a withdrawal since then, which may show what its steps were. */
  isRevealed(owner: string, sinceMs: number): boolean {
    return (this.#paidMs.get(owner) ?? -1) >= sinceMs;
  }

  #issue({ token, units }: Amount, acquisition: SizeTrail["bought"][0]): void {
    this.fund(token).supply += units;
    this.fund(token).size(units).bought.push(acquisition);
  }

  #trade(entry: Spending, timeMs: number): void {
    const shares = entry.proceeds.at(-1);
    if (entry.token === entry.fund) {
      this.fund(entry.fund).supply -= entry.out;
      this.fund(entry.fund).size(entry.out).redeemed++;
      for (const { token, units } of entry.proceeds)
        this.token(token).proceeds.splice(this.token(token).proceedsBelow(units), 0, units);
    } else if (shares) {
      this.#issue(shares, { timeMs });
      this.#charge(this.outflows(entry), timeMs);
    } else this.#base = outflowOf(entry);
  }

  /** Debit one owner that a purchase's amount or time points to: it now hides others less. */
  #charge(outflows: Outflow[], nowMs: number): void {
    const payer = [
      ...outflows.flatMap((one) => this.token(one.token).had(one.out, similarMax(one)).sort()),
      ...outflows.flatMap((one) =>
        this.token(one.token)
          .since(nowMs - AT_ONCE_MS)
          .sort(),
      ),
    ].find((owner) => this.canPay(owner, outflows));
    if (payer) for (const { token, out } of outflows) this.token(token).change(payer, -out);
  }
}
