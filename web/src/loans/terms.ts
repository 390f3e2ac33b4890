// The loans as a node tells them, with the genesis' tokens, and their figures as people read them.

import type { LoansView, Token, Units } from "@outcry/protocol";
import { ONE, type Quote } from "@outcry/protocol/cover";
import { amount, grouped, PPM } from "../ui/format.ts";
import { t } from "./texts.ts";

export const WARNING_HEALTH_PERCENT = 110; // a position with less gets a warning
const RESERVE_PARTS = 10; // one of so many of the interest is the reserve's

export interface Terms {
  view: LoansView;
  lent: Token;
  /** By slot. */
  pledged: Token[];
  quote: Quote;
  /** Whether all prices can be acted on. */
  isGood: boolean;
}

/** The units of one whole token. */
export function whole({ decimals }: Token): bigint {
  return 10n ** BigInt(decimals);
}

/** Of a whole token in units of the lent one, from that of a unit in 2^-32; rounded. */
export function priceUnits(price: Units | bigint, token: Token): bigint {
  return (BigInt(price) * whole(token) + ONE / 2n) / ONE;
}

/** With all its digits, such as "1.5 ETH". */
export function exactly(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals)} ${symbol}`;
}

export function earnedPpm({ lenders }: LoansView): number {
  const paid = Math.floor((lenders.rate_ppm * lenders.lent_ppm) / PPM);
  return paid - Math.floor(paid / RESERVE_PARTS);
}

export function reserveUnits({ lenders: { reserve, value, supply } }: LoansView): bigint {
  return (BigInt(reserve) * BigInt(value)) / (BigInt(supply) || 1n);
}

export function healthTone(percent: number | null): string {
  if (percent === null) return "";
  return percent < 100 ? "down" : percent < WARNING_HEALTH_PERCENT ? "warning" : "up";
}

export function healthText(percent: number | null): string {
  return percent === null ? t("loans.health.noDebt") : `${grouped(String(percent))}%`;
}
