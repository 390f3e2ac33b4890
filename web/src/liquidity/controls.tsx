// What the forms for swapping and providing share.

import { formatUnits, type Token } from "@outcry/protocol";
import type { Leg } from "@outcry/protocol/liquidity";
import type { ComponentChildren } from "preact";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { askToConnect, askToDeposit, trader } from "../account/session.ts";
import { oneOf, remembered } from "../app/remembered.ts";
import { spendableUnits } from "../orders/margin/backing.ts";
import { moneyNeeded } from "../orders/wording.ts";
import { PriceCheck, useReferencePrices } from "../prices/PriceCheck.tsx";
import { Choice } from "../ui/Choice.tsx";
import { amount } from "../ui/format.ts";
import { compareDeposit, compareSwap, type Liquidity } from "./comparing.ts";
import { poolMarkets } from "./pools.ts";
import type { Spending } from "./sending.ts";
import { t } from "./texts.ts";
import { rateText } from "./wording.ts";
import "./liquidity.css";

const USUAL_SLIPPAGE_PPM = 5_000;
const SLIPPAGES_PPM = [1_000, USUAL_SLIPPAGE_PPM, 10_000, 30_000];

export const slippagePpm = remembered("slippage", USUAL_SLIPPAGE_PPM, oneOf(SLIPPAGES_PPM));

/** Shows its children only if a market can have a pool. */
export function WithPools({ children }: { children: ComponentChildren }) {
  return poolMarkets.length ? children : <p class="card empty">{t("liquidity.noMarket")}</p>;
}

export interface Submission {
  spending: Spending;
  /** The orders of its swap, and the liquidity that it adds. */
  legs?: readonly Leg[];
  added?: Liquidity;
  work: () => Promise<void>;
}

interface FormProps {
  verb: string;
  /** Null while there is nothing to send. */
  submission: Submission | null;
  /** The figures are from before a reading that has failed. */
  isStale: boolean;
  /** False if nothing is converted. */
  hasSlippage?: boolean;
  children: ComponentChildren;
}

/** A form that is sent only with fresh figures, enough money, and an accepted price. */
export function PoolForm({ verb, submission, isStale, hasSlippage = true, children }: FormProps) {
  const { problem, isBusy, run } = useAttempt();
  const prices = useReferencePrices();
  const { spending = [], legs = [], added } = submission ?? {};
  const lack = spending.find(([token, units]) => units > spendableUnits(token.id));
  const isReady = submission && trader.value && !lack && !isStale;
  const submit = async (event: Event) => {
    event.preventDefault();
    if (!isReady) return;
    await run(submission.work);
  };
  return (
    <form class="stack pool-form" onSubmit={submit}>
      {children}
      {hasSlippage && <Slippage />}
      <PriceCheck of={compareSwap(prices, legs)} />
      <PriceCheck of={added && compareDeposit(prices, added)} />
      {trader.value && lack && !isBusy && <Lack token={lack[0]} units={lack[1]} />}
      <Problem text={problem} />
      <Problem text={isStale ? t("liquidity.stale") : ""} />
      {trader.value ? (
        <button type="submit" class="primary" disabled={!isReady} aria-busy={isBusy}>
          {isBusy ? t("orders.status.sending") : verb}
        </button>
      ) : (
        <button type="button" class="primary" onClick={askToConnect}>
          {t("liquidity.connect")}
        </button>
      )}
    </form>
  );
}

interface InsteadProps {
  units: bigint | null;
  token: Token;
  onValue: (text: string) => void;
}

/** Offers an amount that would do. */
export function Instead({ units, token: { symbol, decimals }, onValue }: InsteadProps) {
  if (!units) return null;
  return (
    <button type="button" onClick={() => onValue(formatUnits(units, decimals))}>
      {t("liquidity.instead", { sum: `${amount(units, decimals)} ${symbol}` })}
    </button>
  );
}

interface CheckProps {
  label: string;
  tone?: string;
  value: boolean;
  onValue: (isOn: boolean) => void;
}

export function Check({ label, tone = "", value, onValue }: CheckProps) {
  return (
    <label class={`pool-check ${tone}`}>
      <input type="checkbox" checked={value} onChange={() => onValue(!value)} />
      {label}
    </label>
  );
}

interface SelectProps<T> {
  label: string;
  options: readonly T[];
  value: T;
  onValue: (value: T) => void;
}

/** One of the tokens, or of the markets. */
export function Select<T extends { symbol: string }>(props: SelectProps<T>) {
  const { label, options, value, onValue } = props;
  return (
    <select
      aria-label={label}
      value={value.symbol}
      onChange={({ currentTarget }) => onValue(options[currentTarget.selectedIndex] ?? value)}
    >
      {options.map(({ symbol }) => (
        <option key={symbol}>{symbol}</option>
      ))}
    </select>
  );
}

function Slippage() {
  return (
    <div class="pool-line muted">
      {t("swap.slippage")}
      <Choice
        label={t("swap.slippage")}
        options={SLIPPAGES_PPM.map((value) => ({ value, label: rateText(value) }))}
        value={slippagePpm.value}
        onValue={(value) => (slippagePpm.value = value)}
      />
    </div>
  );
}

function Lack({ token, units }: { token: Token; units: bigint }) {
  const missing = moneyNeeded(units - spendableUnits(token.id), token);
  return (
    <p class="pool-line">
      <span class="problem">{t("orders.stop.funds", { missing })}</span>
      <button type="button" onClick={() => askToDeposit(token.id)}>
        {t("orders.form.deposit")}
      </button>
    </p>
  );
}
