// Ranges, rates and amounts of two tokens in a provider's words.

import { formatUnits, type SpotMarket, type Units } from "@outcry/protocol";
import type { Pair, Range } from "@outcry/protocol/liquidity";
import { network } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { NOTHING } from "../market/figures.ts";
import { money } from "../orders/wording.ts";
import { grouped } from "../ui/format.ts";
import { boundText } from "./ranges.ts";

const PERCENT_PLACES = 4; // a millionth, in percent

/** Such as "5.00 XOM + 3.00 USD", from ids and units, without the amounts that are 0. */
export function sumText(amounts: readonly (readonly [Units, Units | bigint])[]): string {
  const sums = new Map<Units, bigint>();
  for (const [id, units] of amounts) sums.set(id, (sums.get(id) ?? 0n) + BigInt(units));
  const parts = [...sums].flatMap(([id, units]) => {
    const token = network.token(Number(id));
    return token && units ? [money(units, token).replace(" ", "\u00a0")] : [];
  });
  return parts.join(" + ") || NOTHING;
}

export function pairText(market: SpotMarket, pair: Record<keyof Pair, Units | bigint>): string {
  return sumText((["base", "quote"] as const).map((token) => [market[token].id, pair[token]]));
}

export function rangeText(market: SpotMarket, { lower, upper }: Range): string {
  const text = (tick: number) => grouped(boundText(market, tick));
  return t("liquidity.range.text", { lower: text(lower), upper: text(upper) });
}

export function rateText(ppm: number): string {
  return `${formatUnits(ppm, PERCENT_PLACES)}%`;
}
