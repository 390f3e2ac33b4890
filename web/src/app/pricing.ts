// The bound that a payer signs on the fee for a service.

import type { PriceList } from "@outcry/protocol";
import { tokenOf } from "./tokens.ts";

const SLIPPAGE_PERCENT = 2n; // if a fee rises by more before it is paid: E340
const FEE_DIGITS = 3; // a bound is rounded up to so many, for people to read

/** The units of the stake token to allow for a cost in millionths of a dollar. */
export function feeMax({ token, token_price }: PriceList, cost: number): bigint {
  if (cost <= 0) return 0n;
  const whole = 10n ** BigInt(tokenOf(Number(token)).decimals);
  const worth = BigInt(Math.ceil(cost)) * whole * (100n + SLIPPAGE_PERCENT);
  const below = (worth - 1n) / (100n * BigInt(token_price));
  const step = 10n ** BigInt(Math.max(0, String(below).length - FEE_DIGITS));
  return (below / step + 1n) * step;
}
