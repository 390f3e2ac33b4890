// What selling costs at present: bonds, service prices, and the bound on a fee that a seller signs.

import { queries, type Status, type Token, type Units } from "@outcry/protocol";
import { api } from "../../app/connection.ts";
import { tokenOf } from "../../app/tokens.ts";
import { amount } from "../../ui/format.ts";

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

export function money(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals)} ${symbol}`;
}
