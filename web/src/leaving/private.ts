// The steps that bring the unlocked private wallet's shares, loans and notes to the main account.

import {
  addressBytes,
  encoders,
  hex,
  type LoansView,
  type PoolView,
  pause,
  queries,
} from "@outcry/protocol";
import { owedUnits } from "@outcry/protocol/cover";
import {
  ALL,
  type Holdings,
  type Order,
  quote,
  readJournal,
  type Scan,
  sealShielding,
  send,
  sharesCost,
  writeJournal,
} from "@outcry/protocol/notes";
import { api } from "../app/connection.ts";
import { tokenOf } from "../app/tokens.ts";
import { whole } from "../loans/terms.ts";
import { unlocked, whileSending } from "../notes/session.ts";
import { LENDERS_SHARES, TOKENS } from "../notes/wording.ts";
import { type Amount, amountsText, type Draft, negated, type Step, unitsOf } from "./draft.ts";
import { t } from "./texts.ts";

const DAY_MS = 86_400_000;
const INTEREST_PARTS = 1_000n; // one in so many of a debt is set aside for interest until its step
const REPAYMENT_PROOFS = 12n; // the fees that are set aside for the standard parts of a debt
const SHIELDED_POLL_MS = 500;
const SHIELDED_POLLS_MAX = 120; // then the repayment fails
const REPEATABLE = ["redeem", "redeemShares", "repay", "takeOut"];

type Position = Scan["positions"][number];

export async function privateMoney(draft: Draft): Promise<void> {
  const holdings = unlocked.peek();
  if (!holdings) return;
  const [{ scan }, pool] = await Promise.all([holdings.newest(), queries.notes.pool(api)]);
  const plan = new PrivatePlan(draft, holdings, scan, pool);
  if (scan.funds.length > 0) await plan.shares();
  if (scan.positions.length > 0 || unitsOf(scan.notes, LENDERS_SHARES)) {
    plan.loans(await queries.loans.loans(api));
  }
  plan.notes();
}

function debtOf({ token, lenders }: LoansView, { debt }: Position): Amount {
  return { token: Number(token), units: owedUnits(debt, BigInt(lenders.index)) };
}

/** The lenders' shares that are worth at most `units` now. */
async function sharesWorth(units: bigint): Promise<bigint> {
  const { value, supply } = (await queries.loans.loans(api)).lenders;
  return (units * BigInt(supply)) / (BigInt(value) || 1n);
}

class PrivatePlan {
  readonly #draft: Draft;
  readonly #holdings: Holdings;
  readonly #scan: Scan;
  readonly #pool: PoolView;
  /** The notes, and what the steps so far add to them or take from them. */
  readonly #held: Amount[];
  /** What they bring into the pool, which raises what may leave it today. */
  readonly #inflow: Amount[] = [];
  /** The wallet's lent money, and what lenders can redeem, after the steps so far. */
  #lent = 0n;
  #cash = 0n;

  constructor(draft: Draft, holdings: Holdings, scan: Scan, pool: PoolView) {
    [this.#draft, this.#holdings, this.#scan, this.#pool] = [draft, holdings, scan, pool];
    this.#held = [...scan.notes];
  }

  async shares(): Promise<void> {
    for (const view of (await queries.funds.funds(api)).funds) {
      const fund = this.#scan.funds.find((one) => one.fund === view.fund);
      const shares = unitsOf(this.#held, Number(view.fund));
      if (!fund || !shares) continue;
      const worth = sharesCost(view, shares);
      const amounts = [
        { token: fund.base, units: worth.base },
        { token: fund.quote, units: worth.quote },
      ];
      const feeToken = worth.quote > this.#fee(fund.quote).units ? fund.quote : fund.base;
      const order: Order = { kind: "redeemShares", token: fund.fund, size: ALL, feeToken };
      const title = t("leaving.shares", { fund: fund.fund });
      this.#receive(title, () => this.#spend(order), amounts, this.#fee(feeToken));
      this.#inflow.push(...amounts);
    }
  }

  /**
   * Redeems first, which helps to repay. If lenders wait or the pool lacks the cash, that may fail,
   * so it comes after all repayments that do not need its money.
   */
  loans(view: LoansView): void {
    const { value, supply, cash } = view.lenders;
    this.#lent = (unitsOf(this.#held, LENDERS_SHARES) * BigInt(value)) / (BigInt(supply) || 1n);
    this.#cash = BigInt(cash);
    const token = Number(view.token);
    if (this.#lent <= this.#cash && !view.are_lenders_waiting) this.#redeem(token);
    const unpaid = [];
    for (const position of this.#scan.positions) {
      const isShort = position.debt > 0n && this.#funding(debtOf(view, position)).missing > 0n;
      if (isShort) unpaid.push(position);
      else this.#close(view, position);
    }
    for (const position of unpaid) {
      this.#redeem(token);
      this.#close(view, position);
    }
    this.#redeem(token);
    if (!this.#lent) return;
    const amounts = [{ token, units: this.#lent }];
    this.#draft.waits.push({ title: t("leaving.lent"), amounts, reason: t("leaving.lent.out") });
  }

  notes(): void {
    const { waits, owner, free } = this.#draft;
    for (const { id: token, symbol } of TOKENS) {
      const [units, title] = [unitsOf(this.#held, token), t("leaving.notes", { symbol })];
      const count = this.#held.filter(
        (one) => one.token === token && one.units > this.#fee(token).units,
      ).length;
      const fee = this.#fee(token, BigInt(Math.max(1, count - 1))); // a proof spends two notes
      if (units <= 0n || this.#isDust(title, [{ token, units }], fee)) continue;
      const limit = BigInt(this.#pool.tokens[token]?.may_leave ?? 0) + unitsOf(this.#inflow, token);
      const rest = units - fee.units - limit;
      if (rest > 0n) {
        const untilMs = (Math.floor(Number(this.#pool.time_ms) / DAY_MS) + 1) * DAY_MS;
        waits.push({
          title,
          amounts: [{ token, units: rest }],
          reason: t("leaving.limit"),
          untilMs,
        });
      }
      if (limit <= 0n) continue;
      const leaving = { token, units: rest > 0n ? limit : units - fee.units };
      const recipient = addressBytes(owner.account);
      const run = () =>
        this.#spend({ kind: "withdraw", token, size: rest > 0n ? limit : ALL, recipient });
      this.#add({ title, amounts: [leaving], costs: [fee], pays: token, run });
      free.push(leaving);
    }
  }

  /** Plans to redeem as much of the lent money as the pool has cash for. */
  #redeem(token: number): void {
    const [fee, isAll] = [this.#fee(token), this.#lent <= this.#cash];
    const units = isAll ? this.#lent : this.#cash - fee.units;
    if (units <= (isAll ? 0n : fee.units)) return;
    const run = async () => {
      const size = isAll ? ALL : await sharesWorth(units);
      await this.#spend({ kind: "redeem", token: LENDERS_SHARES, size, feeToken: token });
    };
    this.#receive(t("leaving.lent"), run, [{ token, units }], fee);
    this.#lent -= units;
    this.#cash -= units;
  }

  /** Plans to repay a loan and take out its collateral. */
  #close(view: LoansView, loan: Position): void {
    const [{ number: position, debt }, repaid] = [loan, debtOf(view, loan)];
    const collateral = view.pledges.map((one, slot) => ({
      token: Number(one.token),
      units: loan.pledges[slot] ?? 0n,
    }));
    if (debt && !this.#repay(position, debt, repaid, collateral)) return;
    this.#cash += repaid.units;
    for (const [slot, one] of collateral.entries()) {
      if (!one.units) continue;
      const title = t("leaving.collateral", { symbol: tokenOf(one.token).symbol, position });
      const order: Order = { kind: "takeOut", token: one.token, size: one.units, position, slot };
      const surcharge = BigInt(view.pledges[slot]?.take_out_surcharge ?? 0);
      const fee = { token: one.token, units: this.#fee(one.token).units + surcharge };
      this.#receive(title, () => this.#spend(order, surcharge), [one], fee);
    }
  }

  /** What a repayment needs in notes, what the notes lack, and what the account lacks for that. */
  #funding({ token, units }: Amount) {
    const fee = this.#fee(token, REPAYMENT_PROOFS);
    const needed = units + units / INTEREST_PARTS + 2n * fee.units;
    const short = { token, units: needed - unitsOf(this.#held, token) };
    const shielding = { token, units: BigInt(this.#pool.tokens[token]?.fee ?? 0) }; // no relayer
    const shielded = short.units > 0n ? short.units + shielding.units : 0n;
    const missing = shielded && shielded - unitsOf(this.#draft.free, token);
    return { fee, needed, short, shielding, missing };
  }

  /** Plans to repay from notes, and to shield what they lack. False if there is too little. */
  #repay(position: number, size: bigint, owed: Amount, collateral: Amount[]): boolean {
    const [{ token }, draft, title] = [owed, this.#draft, t("leaving.repay", { position })];
    const { fee, needed, short, shielding, missing } = this.#funding(owed);
    if (missing > 0n) {
      const reason = t("leaving.repay.short", { sum: amountsText([{ token, units: missing }]) });
      draft.waits.push({ title, amounts: collateral, reason });
      return false;
    }
    const costs = [fee];
    if (short.units > 0n) {
      costs.push(shielding);
      draft.free.push(negated(short), negated(shielding));
      this.#held.push(short);
      this.#inflow.push(short);
    }
    const run = async () => {
      if (short.units > 0n) await this.#shieldUpTo(token, needed);
      await this.#spend({ kind: "repay", token, size, position, dollar: whole(tokenOf(token)) });
    };
    this.#add({ title, amounts: [owed], costs, needs: token, run });
    this.#held.push(negated(owed), negated(fee));
    return true;
  }

  async #shieldUpTo(token: number, needed: bigint): Promise<void> {
    const lacking = async () => needed - unitsOf((await this.#holdings.newest()).scan.notes, token);
    const units = await lacking();
    if (units <= 0n) return;
    const action = encoders.shield(token, units, ...sealShielding(this.#holdings.key));
    await this.#draft.execute(this.#draft.owner.account, [action]);
    for (let polls = 0; polls < SHIELDED_POLLS_MAX && (await lacking()) > 0n; polls++) {
      await pause(SHIELDED_POLL_MS);
    }
  }

  /** Plans a step that makes notes of `amounts`. */
  #receive(title: string, run: Step["run"], amounts: Amount[], fee: Amount): void {
    if (this.#isDust(title, amounts, fee)) return;
    this.#add({ title, amounts, costs: [fee], run });
    this.#held.push(...amounts, negated(fee));
  }

  /** Whether the fee would take all, in which case the money is named as waiting. */
  #isDust(title: string, amounts: Amount[], fee: Amount): boolean {
    if (unitsOf(amounts, fee.token) > fee.units) return false;
    this.#draft.waits.push({ title, amounts, reason: t("leaving.dust") });
    return true;
  }

  #add(step: Step): void {
    this.#draft.steps.push({ ...step, warning: t("leaving.privacy") });
  }

  #fee(token: number, proofs = 1n): Amount {
    const { carrier, tokens } = this.#pool;
    return { token, units: proofs * BigInt(carrier?.fees[token] ?? tokens[token]?.fee ?? 0) };
  }

  /** An interrupted step is dismissed, because this plan covers it. A payment to others is not. */
  #spend(order: Order, surcharge = 0n): Promise<void> {
    const [holdings, own] = [this.#holdings, this.#draft.owner.account];
    return whileSending(async (onStage) => {
      const journal = await readJournal(holdings);
      const left = journal.pending?.order;
      if (
        left &&
        ("recipient" in left ? hex(left.recipient) === own : REPEATABLE.includes(left.kind))
      ) {
        await writeJournal(holdings, journal, null);
      }
      await send(holdings, await quote(holdings, order, surcharge), onStage);
    });
  }
}
