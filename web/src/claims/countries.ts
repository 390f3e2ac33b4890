// The names of countries.

import { tamed } from "../ui/Written.tsx";

const REGIONS = new Intl.DisplayNames("en", { type: "region" });

export function countryText(code: string): string {
  return (/^[A-Z]{2}$/.test(code) && REGIONS.of(code)) || tamed(code);
}
