// Pool ticks as the prices that people read and type.

import { meaningsOf, type SpotMarket } from "@outcry/protocol";
import { POOL_TICKS_MAX, type Range, ratioAt } from "@outcry/protocol/liquidity";

type Tokens = Pick<SpotMarket, "base" | "quote">;

export const ENDLESS = "∞";
const DIGITS = 6; // they tell two neighbouring pool ticks apart
const OUTERMOST_TICKS_MIN = 887_200; // the last bound of the widest spacing
const LOG_OF_TICK = Math.log(1.0001);

/** Without an exponent, so that a field can read it again. */
export function significant(value: number, digits = DIGITS): string {
  return value.toLocaleString("en", { maximumSignificantDigits: digits, useGrouping: false });
}

/** Whether a bound stands for 0, or for no upper limit. */
export function isOutermost(tick: number): boolean {
  return Math.abs(tick) >= OUTERMOST_TICKS_MIN;
}

export function boundText(market: Tokens, tick: number, digits?: number): string {
  if (isOutermost(tick)) return tick < 0 ? "0" : ENDLESS;
  return significant(1.0001 ** tick * scaleOf(market), digits);
}

export function rootText(market: Tokens, root: bigint): string {
  return significant(ratioAt(root) * scaleOf(market));
}

/** The nearest bound to a typed price; null if the text is none. */
export function boundIn(market: Tokens, spacing: number, text: string): number | null {
  const [price, other] = text.trim() === ENDLESS ? ["Infinity"] : meaningsOf(text);
  if (!price || other) return null;
  return nearestBound(Math.log(Number(price) / scaleOf(market)) / LOG_OF_TICK, spacing);
}

export function nearestBound(tick: number, spacing: number): number {
  const most = Math.floor(POOL_TICKS_MAX / spacing);
  return Math.max(-most, Math.min(most, Math.round(tick / spacing))) * spacing || 0;
}

/** The narrowest range that reaches from a price divided by `factor` to it multiplied. */
export function rangeAround(tick: number, factor: number, spacing: number): Range {
  const reach = Math.log(factor) / LOG_OF_TICK + spacing / 2;
  return { lower: nearestBound(tick - reach, spacing), upper: nearestBound(tick + reach, spacing) };
}

function scaleOf({ base, quote }: Tokens): number {
  return 10 ** (base.decimals - quote.decimals);
}
