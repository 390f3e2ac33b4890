// Checks that a shipping option serves an address, which no validator can read.

import { REMARK_CHARS_MAX } from "@outcry/protocol/shop";
import { countryText } from "../../claims/countries.ts";
import { t } from "../texts.ts";
import { allCountries } from "../wording.ts";

/** Usual ends of addresses that browsers do not know as countries. */
const OTHER_NAMES: Record<string, string[]> = {
  AE: ["UAE"],
  GB: ["UK", "Great Britain", "England", "Scotland", "Wales", "Northern Ireland"],
  US: ["US", "USA", "United States of America"],
};

/** The address for the seller. If only some countries are `served`, it ends with one of them. */
export function checkedAddress(address: string, country: string, served: string[]): string {
  if (!address) throw new RangeError(t("shop.address.missing"));
  if (served.length === 0) return address;
  if (!served.includes(country)) throw new RangeError(t("shop.country.missing"));
  const [named, chosen] = [namedAtEnd(address), countryText(country)];
  const isState = named === "GE" && country === "US"; // Georgia
  if (named && named !== country && !isState)
    throw new RangeError(t("shop.country.differs", { named: countryText(named), chosen }));
  const whole = named === country ? address : `${address}\n${chosen}`;
  if ([...whole].length > REMARK_CHARS_MAX) throw new RangeError(t("shop.address.long"));
  return whole;
}

/** The country whose English or local name is the last part of an address. */
function namedAtEnd(address: string): string | undefined {
  const last = address.split(/[,\n]/).at(-1) ?? "";
  const { compare } = new Intl.Collator("en", { sensitivity: "base", ignorePunctuation: true });
  return allCountries().find(([code, english]) => {
    const locale = new Intl.Locale(`und-${code}`).maximize();
    const local = new Intl.DisplayNames(locale, { type: "region" }).of(code) ?? english;
    return [english, local, ...(OTHER_NAMES[code] ?? [])].some((name) => compare(last, name) === 0);
  })?.[0];
}
