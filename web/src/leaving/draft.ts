// The plan for withdrawing everything while it is made, as in `client.unwinding` of the SDK.

import {
  type AccountView,
  type Action,
  type HoldingRow,
  Refused,
  SCOPE,
  type Trader,
} from "@outcry/protocol";
import { type Owner, withdrawingTrader } from "../account/owner.ts";
import { network } from "../app/connection.ts";
import { amount } from "../ui/format.ts";
import { t } from "./texts.ts";

const ENVELOPE_ACTIONS_MAX = 64;

export interface Amount {
  token: number;
  units: bigint;
}

/** Running it twice does no harm. If one that `needs` a token fails, those that `pay` it wait. */
export interface Step {
  title: string;
  amounts: Amount[];
  costs?: Amount[];
  warning?: string;
  needs?: number;
  pays?: number;
  run: () => Promise<unknown>;
}

export interface Wait {
  title: string;
  amounts: Amount[];
  reason: string;
  untilMs?: number | null;
}

export class Draft {
  readonly owner: Owner;
  readonly accounts: AccountView[];
  /** The holdings that no planner has taken yet. Those that remain become waits. */
  rows: HoldingRow[];
  readonly steps: Step[] = [];
  readonly waits: Wait[] = [];
  /** What the main account is expected to have free after the steps so far. */
  readonly free: Amount[] = [];
  /** What the steps pay to the wallet themselves. */
  readonly paid: Amount[] = [];
  /** The accounts in which something is or becomes free. */
  readonly funded = new Set<AccountView>();
  /** The withdrawals that the wallet has to claim, which costs gas. */
  claims = 0;
  #signer?: Promise<Trader>;

  constructor(owner: Owner, accounts: AccountView[], rows: HoldingRow[]) {
    [this.owner, this.accounts, this.rows] = [owner, accounts, rows];
  }

  has({ address }: AccountView, place: string, item?: string): boolean {
    return this.rows.some((row) => isAt(row, address, place, item));
  }

  /** Remove the rows of a place, or of one item there. Locked ones stay unless `locked` is set. */
  take({ address }: AccountView, place: string, item?: string, { locked = false } = {}): Amount[] {
    const isTaken = (row: HoldingRow) => isAt(row, address, place, item) && (locked || !row.locked);
    const taken = this.rows.filter(isTaken);
    this.rows = this.rows.filter((row) => !isTaken(row));
    return totals(taken.map(amountOf));
  }

  gain(account: AccountView, amounts: Amount[]): void {
    this.free.push(...amounts);
    if (amounts.length > 0) this.funded.add(account);
  }

  /** Add a step whose actions make `amounts` free, unless there are no actions. */
  release(account: AccountView, title: string, amounts: Amount[], actions: Action[], warning = "") {
    if (actions.length === 0) return;
    const run = () => this.execute(account.address, actions);
    this.steps.push({ title: within(account, title), amounts, warning, run });
    this.gain(account, amounts);
  }

  /** Have actions executed by a short-lived key, for which the wallet signs once. */
  async execute(account: string, actions: Action[]): Promise<void> {
    const hasDelegated = this.rows.some(({ place }) => place === "delegation");
    const stake = hasDelegated || this.accounts.some(({ bonded }) => bonded) ? SCOPE.stake : 0;
    for (let first = 0; first < actions.length; first += ENVELOPE_ACTIONS_MAX) {
      this.#signer ??= withdrawingTrader(
        this.owner,
        SCOPE.trade | SCOPE.transfer | SCOPE.chat | stake,
      );
      const [signer, some] = [
        await this.#signer,
        actions.slice(first, first + ENVELOPE_ACTIONS_MAX),
      ];
      const outcome = await signer.outcome(await signer.submit(some, undefined, account));
      const refusal = outcome.code || outcome.rejections[0]?.[1];
      if (refusal) throw new Refused(refusal, outcome.message, outcome.next);
    }
  }
}

function isAt(row: HoldingRow, account: string, place: string, item = row.item): boolean {
  return row.account === account && row.place === place && row.item === item;
}

export function amountOf({ token, units }: HoldingRow): Amount {
  return { token: Number(token), units: BigInt(units) };
}

export function unitsOf(amounts: readonly Amount[], token: number): bigint {
  return amounts.reduce((sum, one) => (one.token === token ? sum + one.units : sum), 0n);
}

/** One amount for each token whose sum is not 0. */
export function totals(amounts: readonly Amount[]): Amount[] {
  return [...new Set(amounts.map(({ token }) => token))]
    .map((token) => ({ token, units: unitsOf(amounts, token) }))
    .filter(({ units }) => units);
}

export function negated({ token, units }: Amount): Amount {
  return { token, units: -units };
}

export function amountsText(amounts: readonly Amount[], between = " + "): string {
  const text = ({ token, units }: Amount) => {
    const { decimals = 0, symbol = `#${token}` } = network.token(token) ?? {};
    const isLarge = decimals > 2 && units >= 100n * 10n ** BigInt(decimals);
    return `${amount(units, decimals, isLarge ? 2 : undefined)} ${symbol}`;
  };
  return totals(amounts).map(text).join(between);
}

export function within({ subaccount }: AccountView | HoldingRow, title: string): string {
  return subaccount ? t("leaving.within", { title, subaccount }) : title;
}
