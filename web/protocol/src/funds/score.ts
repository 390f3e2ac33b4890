// The privacy score of a provider's next step: `features.funds.lib.score`, which explains it.

import { hex } from "../codec.ts";
import type { Amount, Entry, Spending } from "../notes/entries.ts";
import {
  AT_ONCE_MS,
  equalMax,
  FundTrail,
  isWithdrawal,
  type Outflow,
  outflowOf,
  similarMax,
  table,
} from "./trail.ts";

export const LOWEST_LEVEL = 10;
const HIGHEST_LEVEL = 100;
const REMEDIES = [
  "new_account",
  "shield_more",
  "one_purchase",
  "part",
  "wait",
  "queue",
  "level",
  "more_buyers",
] as const;
export type Remedy = (typeof REMEDIES)[number];

/** The number of owners among which a step hides, with your own, and what would raise it. */
export interface PrivacyScore {
  owners: number;
  remedies: Remedy[];
}

/** The anonymity set of a step of that time: `named` and `unnamed` others, `most` in all. */
interface Crowd {
  timeMs: number;
  named: string[];
  unnamed: number;
  most: number;
  remedies: Remedy[];
}

/** Shares that the wallet has bought at once. */
type Lot = Amount & { crowd: Crowd };
type Holding = {
  shares: bigint;
  purchases: { units: bigint; timeMs: number; crowd: Crowd | null }[];
};
/** Public units on the wallet's blank: change, or the proceeds of a `lot`. */
type Payout = {
  timeMs: number;
  units: bigint;
  crowd: Crowd;
  lot: Lot | undefined;
  withdrawn: bigint;
};

const advising = (crowd: Crowd, ...remedies: Remedy[]): Crowd => ({ ...crowd, remedies });

/** The scores of one wallet, after the log's first `entries`. It asks no node. */
export class Scorer {
  readonly trail = new FundTrail();
  entries = 0;
  readonly #own = new Set<string>();
  readonly #shieldedMs = new Map<number, number>();
  readonly #holding = table<number, Holding>(() => ({ shares: 0n, purchases: [] }));
  readonly #payouts = table<number, Payout[]>(() => []);
  readonly #recipients = new Map<string, Crowd>();

  /** Take in the log's next entry. */
  read(entry: Entry, isOwn: boolean): void {
    if (isOwn) this.#remember(entry);
    this.trail.read(entry);
    this.entries++;
  }

  /** The score of buying from notes, with an outflow of each of the fund's tokens. */
  purchase(outflows: readonly Outflow[], nowMs: number): PrivacyScore {
    return this.#score(this.#buyers(outflows, nowMs), "queue");
  }

  /** The score of a ticket's shares, if its batch reveals as many owners as earlier ones. */
  ticket(fund: number, shares: bigint, level: number): PrivacyScore {
    const earlier = this.trail
      .fund(fund)
      .size(shares)
      .bought.filter(({ owner }) => owner);
    const hidden = earlier.filter(
      ({ owner = "", timeMs }) => !this.trail.isRevealed(owner, timeMs),
    );
    const others = earlier.length ? ((level - 1) * hidden.length) / earlier.length : level - 1;
    return { owners: 1 + Math.floor(others), remedies: level < HIGHEST_LEVEL ? ["level"] : [] };
  }

  /** The score of redeeming some of the wallet's shares. */
  redemption(fund: number, shares: bigint, nowMs: number): PrivacyScore {
    return this.#score(this.#redeemers(fund, shares, nowMs), "more_buyers");
  }

  /** The score of a withdrawal; null if no fund has paid this token to the wallet. */
  withdrawal(outflow: Outflow, recipient: string, nowMs: number): PrivacyScore | null {
    if (this.#payouts(outflow.token).length === 0) return null;
    return this.#score(this.#withdrawers(outflow, recipient.toLowerCase(), nowMs), "more_buyers");
  }

  #score(crowd: Crowd, ifSmall: Remedy): PrivacyScore {
    const owners = this.#size(crowd);
    const remedies = REMEDIES.filter((remedy) => crowd.remedies.includes(remedy));
    return { owners, remedies: remedies.length || owners >= LOWEST_LEVEL ? remedies : [ifSmall] };
  }

  #remember(entry: Entry): void {
    if (entry.kind === "shielding") {
      this.#own.add(this.trail.owners.of(hex(entry.account)));
      this.#shieldedMs.set(entry.token, entry.timeMs);
      if (this.trail.pairs.has(entry.token)) this.#acquire(entry, entry.timeMs, null);
    }
    if (entry.kind !== "spending") return;
    if (entry.fund && entry.proceeds.length) this.#rememberTrade(entry, entry.timeMs);
    else if (isWithdrawal(entry) && this.#payouts(entry.token).length) {
      const recipient = hex(entry.recipient);
      this.#recipients.set(recipient, this.#withdrawers(outflowOf(entry), recipient, entry.timeMs));
      for (const payout of this.#payouts(entry.token)) payout.withdrawn += entry.out;
    }
  }

  #rememberTrade(entry: Spending, timeMs: number): void {
    let crowd: Crowd;
    let lot: Lot | undefined;
    if (entry.token === entry.fund) {
      const holding = this.#holding(entry.fund);
      crowd = advising(this.#redeemers(entry.fund, entry.out, timeMs));
      [lot] = this.#lots(entry.fund).sort((one, other) => Number(other.units - one.units));
      holding.shares -= entry.out;
      if (holding.shares <= 0n) holding.purchases = [];
    } else {
      crowd = advising(this.#buyers(this.trail.outflows(entry), timeMs));
      this.#acquire(entry.proceeds.at(-1) as Amount, timeMs, crowd);
    }
    for (const { token, units } of entry.proceeds.slice(0, 2))
      this.#payouts(token).push({ timeMs, units, crowd, lot, withdrawn: 0n });
  }

  #acquire({ token, units }: Amount, timeMs: number, crowd: Crowd | null): void {
    this.#holding(token).shares += units;
    this.#holding(token).purchases.push({ units, timeMs, crowd });
  }

  #lots(token: number): Lot[] {
    return this.#holding(token).purchases.map(({ units, timeMs, crowd }) => {
      const { bought } = this.trail.fund(token).size(units);
      const batch = bought.flatMap((one) => (one.owner && one.timeMs === timeMs ? one.owner : []));
      return { token, units, crowd: crowd ?? this.#crowd(timeMs, batch) };
    });
  }

  #buyers(outflows: readonly Outflow[], nowMs: number): Crowd {
    const paid = outflows
      .flatMap((outflow) => this.#payees(outflow, nowMs))
      .map((crowd) => advising(crowd, ...crowd.remedies.filter((one) => one !== "part")));
    return this.#smallest([this.#shielders(outflows, nowMs), ...paid]);
  }

  #shielders(outflows: readonly Outflow[], nowMs: number): Crowd {
    const hasOwn = (owners: string[]) => owners.some((owner) => this.#own.has(owner));
    const { left } = this.trail.token((outflows[0] as Outflow).token);
    let suspects = [...left.keys()].filter((owner) => this.trail.canPay(owner, outflows));
    const isPaid = !hasOwn(suspects);
    const remedies: Remedy[] = [];
    for (const outflow of outflows) {
      const token = this.trail.token(outflow.token);
      const shieldedMs = this.#shieldedMs.get(outflow.token) ?? nowMs;
      if (nowMs - shieldedMs > AT_ONCE_MS) suspects = both(suspects, token.since(shieldedMs));
      for (const [remedy, fitting] of [
        ["shield_more", token.had(outflow.out, equalMax(outflow))],
        ["shield_more", token.had(outflow.out, similarMax(outflow))],
        ["wait", token.since(nowMs - AT_ONCE_MS)],
      ] as const) {
        if (hasOwn(fitting) || (isPaid && both(suspects, fitting).length)) {
          suspects = both(suspects, fitting);
          remedies.push(remedy);
        }
      }
    }
    return { ...this.#crowd(nowMs, suspects), most: suspects.length, remedies };
  }

  #redeemers(fund: number, shares: bigint, nowMs: number): Crowd {
    const lots = this.#lots(fund);
    if (lots.some(({ units }) => units >= shares))
      return this.#smallest(lots.map((lot) => this.#holders(lot, lots.length, nowMs)));
    const crowds = lots.length ? lots.map(({ crowd }) => crowd) : [this.#crowd(nowMs, [])];
    return advising(common(crowds), "one_purchase");
  }

  #holders(lot: Lot, ownLots: number, nowMs: number): Crowd {
    if (nowMs - lot.crowd.timeMs <= AT_ONCE_MS) return advising(lot.crowd, "wait");
    const { supply, size } = this.trail.fund(lot.token);
    const { bought, redeemed } = size(lot.units);
    const held = Math.min(bought.length - redeemed, Number(supply / lot.units));
    return this.#larger(lot.crowd, this.#laterBuyers(lot, nowMs, Math.floor(held / ownLots)));
  }

  #laterBuyers({ token, units, crowd }: Lot, nowMs: number, most: number): Crowd {
    const { trail } = this;
    const bought = trail
      .fund(token)
      .size(units)
      .bought.filter(({ timeMs }) => timeMs >= crowd.timeMs);
    const hidden = bought.flatMap(({ owner, timeMs }) =>
      owner && !trail.isRevealed(owner, timeMs) ? owner : [],
    );
    const fromNotes = bought.filter(({ owner, timeMs }) => !owner && timeMs > crowd.timeMs).length;
    const shielders = (trail.pairs.get(token) ?? []).map((one) => [
      ...trail.token(one).left.keys(),
    ]);
    const named = this.#others(hidden);
    const further = this.#others([...named, ...shielders.reduce(both)]).length - named.length;
    return { timeMs: nowMs, named, unnamed: Math.min(fromNotes, further), most, remedies: [] };
  }

  #withdrawers(outflow: Outflow, recipient: string, nowMs: number): Crowd {
    if (this.#own.has(this.trail.owners.of(recipient)))
      return advising(this.#crowd(nowMs, []), "new_account");
    const crowds = this.#payees(outflow, nowMs);
    if (!crowds.length || [...this.#own].some((owner) => this.trail.canPay(owner, [outflow]))) {
      const found = this.#shielders([outflow], nowMs);
      crowds.push(advising(found, ...found.remedies.map((one) => (one === "wait" ? one : "part"))));
    }
    const [crowd, earlier] = [this.#smallest(crowds), this.#recipients.get(recipient)];
    return earlier ? advising(common([crowd, earlier]), "new_account", ...crowd.remedies) : crowd;
  }

  #payees(outflow: Outflow, nowMs: number): Crowd[] {
    const [token, payouts] = [this.trail.token(outflow.token), this.#payouts(outflow.token)];
    const enough = token.proceeds.length - token.proceedsBelow(outflow.out);
    const most = Math.floor(enough / payouts.filter(({ lot }) => lot).length);
    return payouts.flatMap(({ timeMs, units, crowd, lot, withdrawn }) => {
      const isWhole = (out: bigint) => out <= units && units <= similarMax({ ...outflow, out });
      const remedies: Remedy[] = nowMs - timeMs <= AT_ONCE_MS ? ["wait"] : [];
      if (isWhole(outflow.out) || isWhole(outflow.out + withdrawn)) remedies.push("part");
      if (remedies.length) return advising(crowd, ...remedies);
      return lot ? this.#larger(crowd, this.#laterBuyers(lot, nowMs, most)) : [];
    });
  }

  #others(owners: string[]): string[] {
    const { treasury } = this.trail.owners;
    return [...new Set(owners)].filter((owner) => !this.#own.has(owner) && owner !== treasury);
  }

  #crowd(timeMs: number, owners: string[]): Crowd {
    const named = this.#others(owners);
    return { timeMs, named, unnamed: 0, most: 1 + named.length, remedies: [] };
  }

  #size({ timeMs, named, unnamed, most }: Crowd): number {
    const isHidden = (owner: string) => !this.trail.isRevealed(owner, timeMs);
    if (![...this.#own].every(isHidden)) return 1;
    return Math.max(1, Math.min(most, 1 + named.filter(isHidden).length + unnamed));
  }

  #smallest(crowds: Crowd[]): Crowd {
    return crowds.reduce((one, other) => (this.#size(other) < this.#size(one) ? other : one));
  }

  #larger(one: Crowd, other: Crowd): Crowd {
    return this.#size(other) > this.#size(one) ? other : one;
  }
}

function both(some: string[], others: string[]): string[] {
  const known = new Set(others);
  return some.filter((owner) => known.has(owner));
}

/** The crowd of steps that are known to have one owner. */
function common(crowds: Crowd[]): Crowd {
  const least = (field: "timeMs" | "most") => Math.min(...crowds.map((crowd) => crowd[field]));
  const named = crowds.map((crowd) => crowd.named).reduce(both);
  return { timeMs: least("timeMs"), named, unnamed: 0, most: least("most"), remedies: [] };
}
