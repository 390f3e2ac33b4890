// What selling costs at present: bonds, service prices, and the bound on a fee that a seller signs.

import { queries, type Status, type Token, type Units } from "@outcry/protocol";
import { api } from "../../app/connection.ts";
import { amount } from "../../ui/format.ts";
import { tokenOf } from "../wording.ts";

const SLIPPAGE_PERCENT = 2n; // if a fee rises by more before it is paid: E340
const FEE_DIGITS = 3; // a bound is rounded up to so many, for people to read

export type Tariff = Awaited<ReturnType<typeof readTariff>>;

export async function readTariff() {
  const [shop, prices, status] = await Promise.all([
    queries.marketplace.shop(api),
    queries.pricing.prices(api),
    api.get<Status>("/v1/status"),
  ]);
  const storage = Number(prices.table.storage) * Number(shop.storage_factor);
  const stake = tokenOf(Number(prices.token));
  return { ...shop, ...prices, storage, stake, nowMs: status.time_ms };
}

/** The units of the stake token to allow for a cost in millionths of a dollar. */
export function feeMax({ stake, token_price }: Tariff, cost: number): bigint {
  if (cost <= 0) return 0n;
  const worth = BigInt(Math.ceil(cost)) * 10n ** BigInt(stake.decimals) * (100n + SLIPPAGE_PERCENT);
  const below = (worth - 1n) / (100n * BigInt(token_price));
  const step = 10n ** BigInt(Math.max(0, String(below).length - FEE_DIGITS));
  return (below / step + 1n) * step;
}

export function money(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals)} ${symbol}`;
}
