// The arbiters that a listing names, and the claim that its buyers need.

import { type ArbiterView, queries } from "@outcry/protocol";
import type { ComponentChildren } from "preact";
import { address } from "../../../account/session.ts";
import { api } from "../../../app/connection.ts";
import { Address } from "../../../ui/Address.tsx";
import { percent } from "../../../ui/format.ts";
import { Loaded, useLoaded } from "../../../ui/loading.tsx";
import { Card } from "../../../ui/Report.tsx";
import { Written } from "../../../ui/Written.tsx";
import { REFRESH } from "../../refreshing.ts";
import { Check, Entry } from "../controls.tsx";
import { ARBITERS_MAX, ISSUERS_MAX } from "../limits.ts";
import { t } from "../texts.ts";
import type { Editing } from "./editing.ts";

export function Arbiters({ bind }: Editing) {
  const found = useLoaded(() => queries.marketplace.arbiters(api), [], REFRESH);
  const canServe = (one: ArbiterView) => one.is_active && one.address !== address.value;
  return (
    <Card title={t("selling.arbiters")}>
      <p class="muted">{t("selling.arbiters.note", { most: ARBITERS_MAX })}</p>
      <Loaded from={found}>
        {({ arbiters }) => (
          <Several
            options={new Map(arbiters.filter(canServe).map((one) => [one.address, record(one)]))}
            most={ARBITERS_MAX}
            empty={t("selling.arbiters.none")}
            {...bind("arbiters")}
          />
        )}
      </Loaded>
    </Card>
  );
}

export function Claims(form: Editing) {
  return (
    <Card title={t("selling.buyers")}>
      <Check label={t("selling.claim")} {...form.bind("needsClaim")} />
      {form.draft.needsClaim && <Requirement {...form} />}
    </Card>
  );
}

function Requirement({ bind }: Editing) {
  const found = useLoaded(() => queries.credentials.issuers(api), []);
  const named = (name: string) => <Written text={name} />;
  return (
    <>
      <div class="selling-fields">
        <Entry label={t("selling.claim.age")} unit={t("selling.years")} {...bind("age")} />
        <Entry
          label={t("selling.claim.countries")}
          placeholder={t("selling.countries.all")}
          hint={t("selling.countries.hint")}
          {...bind("residences")}
        />
      </div>
      <p class="muted">{t("selling.claim.issuers")}</p>
      <Loaded from={found}>
        {({ issuers }) => (
          <Several
            options={new Map(issuers.map(({ number, name }) => [Number(number), named(name)]))}
            most={ISSUERS_MAX}
            empty={t("selling.claim.none")}
            {...bind("issuers")}
          />
        )}
      </Loaded>
    </>
  );
}

function record({ name, address, fee_ppm, languages, rulings, missed }: ArbiterView) {
  const terms = { fee: percent(Number(fee_ppm)), languages: languages.join(", "), rulings, missed };
  return (
    <>
      <Written text={name} /> <Address hex={address} />{" "}
      <span class="muted">{t("selling.arbiters.record", terms)}</span>
    </>
  );
}

interface SeveralProps<T> {
  options: Map<T, ComponentChildren>;
  most: number;
  empty: string;
  value: T[];
  onValue: (chosen: T[]) => void;
}

/** Some of many. A chosen one that is no longer an option is shown, so that it can be left out. */
function Several<T>({ options, most, empty, value, onValue }: SeveralProps<T>) {
  const all = [...new Set([...options.keys(), ...value])];
  if (all.length === 0) return <p class="warning">{empty}</p>;
  return (
    <div class="selling-several">
      {all.map((one) => (
        <Check
          key={one}
          label={options.get(one) ?? t("selling.retired", { name: String(one) })}
          value={value.includes(one)}
          disabled={!value.includes(one) && value.length >= most}
          onValue={(isOn) => onValue(isOn ? [...value, one] : value.filter((it) => it !== one))}
        />
      ))}
    </div>
  );
}
