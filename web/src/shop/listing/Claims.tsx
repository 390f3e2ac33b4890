// The claim that a listing requires, and whether the account has it.

import { type ClaimRequirementView, queries } from "@outcry/protocol";
import { address } from "../../account/session.ts";
import { api } from "../../app/connection.ts";
import { useLoaded } from "../../ui/loading.tsx";
import { Facts } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { REFRESH } from "../refreshing.ts";
import { t } from "../texts.ts";
import { countryText } from "../wording.ts";

/** Whether the account is known to lack the claim. */
export function useLacksClaim(required: ClaimRequirementView | null): boolean {
  const owner = required && address.value;
  const read = async () => (owner ? queries.credentials.claims(api, { address: owner }) : null);
  const found = useLoaded(read, [owner], REFRESH).value;
  const allows = (list: unknown[], value: unknown) => list.length === 0 || list.includes(value);
  if (!required || !found) return false;
  return !found.claims.some(
    ({ age, country, issuer }) =>
      age >= required.age &&
      allows(required.countries, country) &&
      allows(required.issuers, issuer),
  );
}

export function Requirement({ age, countries, issuers }: ClaimRequirementView) {
  const known = useLoaded(() => queries.credentials.issuers(api), []).value?.issuers;
  const names = issuers.map((one) => known?.find(({ number }) => number === one)?.name ?? one);
  const facts = [
    { name: t("shop.claim.age"), value: age },
    { name: t("shop.claim.country"), value: countries.map(countryText).join(", ") },
    { name: t("shop.claim.issuer"), value: <Written text={names.join(", ") || t("shop.any")} /> },
  ];
  return (
    <div class="stack shop-callout">
      <strong>{t("shop.claim")}</strong>
      <Facts facts={facts.filter(({ value }) => value)} />
    </div>
  );
}
