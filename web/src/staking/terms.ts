// The terms of staking, and what they mean for an amount or a validator.

import type { StakingView, Token, Units, ValidatorStakeView } from "@outcry/protocol";
import { amount, moment, percent } from "../ui/format.ts";
import { t } from "./texts.ts";

export type Change = "delegate" | "unbond";

export interface Terms {
  token: Token;
  delegationMin: bigint;
  unbondingMs: number;
}

export function termsOf(view: StakingView, token: Token, epochMs: number): Terms {
  const unbondingMs = Math.max(Number(view.unbonding_ms), Number(view.unbonding_epochs) * epochMs);
  return { token, delegationMin: BigInt(view.delegation_min), unbondingMs };
}

export function sumText(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals)} ${symbol}`;
}

/** Why the exchange would refuse these units, which are null if unreadable; empty if it would not. */
export function mistakeIn(
  change: Change,
  units: bigint | null,
  { free, delegated }: { free: bigint; delegated: bigint },
  { token, delegationMin }: Terms,
): string {
  if (units === null || units <= 0n) return t("account.amount.invalid", { places: token.decimals });
  const [most, after] =
    change === "delegate" ? [free, delegated + units] : [delegated, delegated - units];
  if (units > most) return t(`staking.${change}.tooMuch`, { most: sumText(most, token) });
  if (after === 0n || after >= delegationMin) return "";
  return t(`staking.${change}.belowMinimum`, { least: sumText(delegationMin, token) });
}

export function isLeaving({ status }: ValidatorStakeView): boolean {
  return status === "leaving" || status === "unbonding";
}

/** Why stake with this validator earns nothing, or will earn less. */
export function warningsAbout(validator: ValidatorStakeView): string[] {
  if (isLeaving(validator)) return [t("staking.warning.leaving")];
  const { status, backs_voter, commission_ppm, pending_commission: pending } = validator;
  const warnings = [];
  if (status === "jailed") warnings.push(t("staking.warning.jailed"));
  if (!backs_voter) warnings.push(t("staking.warning.idle"));
  if (pending && Number(pending.commission_ppm) > Number(commission_ppm)) {
    const [rate, time] = [percent(Number(pending.commission_ppm)), moment(Number(pending.from_ms))];
    warnings.push(t("staking.warning.commission", { rate, time }));
  }
  return warnings;
}
