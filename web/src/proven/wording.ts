// Amounts and states of the proven ledger in a trader's words.

import type { Token, Units } from "@outcry/protocol";
import { amount } from "../ui/format.ts";
import { hasText, t } from "./texts.ts";

export function sumText(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals)} ${symbol}`;
}

/** A node's word in the page's, or as it is if a later release has added it. */
export function wordFor(kind: "state" | "movement", word: string): string {
  const key = `proven.${kind}.${word}`;
  return hasText(key) ? t(key) : word;
}
