// The claim that a listing or a market requires, and whether the account has it.

import { type ClaimRequirementView, queries } from "@outcry/protocol";
import { address } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { type Repetition, useLoaded } from "../ui/loading.tsx";
import { Facts } from "../ui/Report.tsx";
import { Written } from "../ui/Written.tsx";
import { countryText } from "./countries.ts";
import { t } from "./texts.ts";

/** Whether the account is known to lack the claim. */
export function useLacksClaim(required: ClaimRequirementView | null, refresh: Repetition): boolean {
  const owner = required && address.value;
  const read = async () => (owner ? queries.credentials.claims(api, { address: owner }) : null);
  const found = useLoaded(read, [owner], refresh).value;
  const allows = (list: unknown[], value: unknown) => list.length === 0 || list.includes(value);
  if (!required || !found) return false;
  return !found.claims.some(
    ({ age, country, issuer }) =>
      age >= required.age &&
      allows(required.countries, country) &&
      allows(required.issuers, issuer),
  );
}

export function Requirement(props: { of: ClaimRequirementView; class: string }) {
  const { age, countries, issuers } = props.of;
  const known = useLoaded(() => queries.credentials.issuers(api), []).value?.issuers;
  const names = issuers.map((one) => known?.find(({ number }) => number === one)?.name ?? one);
  const facts = [
    { name: t("claims.age"), value: age },
    { name: t("claims.country"), value: countries.map(countryText).join(", ") },
    { name: t("claims.issuer"), value: <Written text={names.join(", ") || t("claims.any")} /> },
  ];
  return (
    <div class={`stack ${props.class}`}>
      <strong>{t("claims.needed")}</strong>
      <Facts facts={facts.filter(({ value }) => value)} />
    </div>
  );
}
