// Prices, days, countries and members in a shop's words.

import type { Units } from "@outcry/protocol";
import { tokenOf } from "../app/tokens.ts";
import { countryText } from "../claims/countries.ts";
import { amount, shortened } from "../ui/format.ts";
import { tamed } from "../ui/Written.tsx";
import { hasText, t } from "./texts.ts";

const PLACES_MIN = 2;
const LETTERS = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
const NO_COUNTRIES = ["EU", "EZ", "QO", "UN", "XA", "XB", "ZZ"];

/** An exact amount, such as "12.50 USD". */
export function priceText(units: Units | bigint, symbol: string): string {
  const { decimals } = tokenOf(symbol);
  const [whole, part = ""] = amount(units, decimals).split(".");
  return `${whole}.${part.padEnd(PLACES_MIN, "0")}\u00a0${symbol}`;
}

export function dayText(timeMs: Units): string {
  return new Date(Number(timeMs)).toLocaleDateString(undefined, { dateStyle: "medium" });
}

export function deadlineText(timeMs: Units): string {
  const style = { dateStyle: "medium", timeStyle: "short", hourCycle: "h23" } as const;
  return new Date(Number(timeMs)).toLocaleString(undefined, style);
}

export function memberText({ name, address }: { name: string; address: string }): string {
  return name ? `@${tamed(name)}` : shortened(address);
}

export function categoryText(category: string): string {
  const key = `shop.category.${category}`;
  return hasText(key) ? t(key) : tamed(category);
}

/** The codes and names of all present countries that the browser knows, by name. */
export function allCountries(): [string, string][] {
  return LETTERS.flatMap((first) => LETTERS.map((second) => first + second))
    .filter((code) => countryText(code) !== code && !NO_COUNTRIES.includes(code))
    .filter((code) => new Intl.Locale("en", { region: code }).region === code)
    .map((code): [string, string] => [code, countryText(code)])
    .sort(([, one], [, other]) => one.localeCompare(other));
}
