// The way of all fees so far: one band that splits into those who got them.

import type { CollectedView, FeesView } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { Choice } from "../ui/Choice.tsx";
import { amount, PPM, percent } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, ppmOf } from "../ui/Report.tsx";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";

const REFRESH_MS = 5_000;
const RECIPIENTS = ["validators", "company", "fund", "traders"] as const;
// The picture is 100 wide, and ROW high for each recipient; all fees together are BAND high.
const [ROW, BAND, THINNEST] = [100, 120, 1.5];

export function FeeFlow({ columns }: { columns: 2 | 3 }) {
  const fees = useLoaded(() => api.get<FeesView>("/v1/fees"), [], { everyMs: REFRESH_MS });
  const chosen = useSignal<number | null>(null);
  const paid = fees.value?.collected.filter(({ collected }) => BigInt(collected) > 0n) ?? [];
  const wanted = chosen.value ?? fees.value?.volume_token;
  const shown = paid.find(({ token }) => token === wanted) ?? paid[0];
  const choice = paid.length > 1 && (
    <Choice
      label={t("network.fees.token")}
      options={paid.map(({ token, symbol }) => ({ value: token, label: tamed(symbol) }))}
      value={shown?.token ?? null}
      onValue={(token) => (chosen.value = token)}
    />
  );
  return (
    <Card title={t("network.fees")} columns={columns} beside={choice}>
      <Loaded from={fees}>{(rules) => <Flow rules={rules} paid={shown} />}</Loaded>
    </Card>
  );
}

/** Until a fee is `paid`, the shares are those of the rules. */
function Flow({ rules, paid }: { rules: FeesView; paid: CollectedView | undefined }) {
  const { validators_ppm: validators, fund_ppm: fund } = rules;
  const promised = { validators, fund, company: PPM - validators - fund, traders: 0 };
  const shares = RECIPIENTS.map((name) =>
    paid ? ppmOf(paid[name], paid.collected) : promised[name],
  );
  const sum = (name: (typeof RECIPIENTS)[number] | "collected") => {
    const token = paid && network.token(paid.token);
    const places = Math.min(token?.decimals ?? 0, token?.id === rules.volume_token ? 2 : 6);
    return token && `${amount(paid[name], token.decimals, places)} ${token.symbol}`;
  };
  return (
    <>
      <div class="fee-flow">
        <p class="fee-source">
          <span class="muted">{t(paid ? "network.fees.paid" : "network.fees.each")}</span>
          <strong>{sum("collected")}</strong>
        </p>
        <Bands shares={shares} />
        <ul aria-label={t("network.fees.recipients")}>
          {RECIPIENTS.map((name, at) => (
            <li key={name} data-recipient={name}>
              <strong>{t(`network.fees.${name}`, { part: percent(shares[at] ?? 0, 1) })}</strong>
              <span class="muted">{sum(name)}</span>
            </li>
          ))}
        </ul>
      </div>
      <p class="report-note">
        {t("network.fees.rules", {
          validators: percent(promised.validators, 0),
          company: percent(promised.company, 0),
          fund: percent(promised.fund, 0),
        })}
      </p>
    </>
  );
}

function Bands({ shares }: { shares: readonly number[] }) {
  const height = ROW * shares.length;
  let from = (height - BAND) / 2;
  const paths = shares.map((share, at) => {
    const thick = Math.max(THINNEST, (BAND * share) / PPM);
    const [left, right] = [from, ROW * (at + 0.5) - thick / 2];
    from += thick;
    const back = `C50 ${right + thick} 50 ${left + thick} 0 ${left + thick}`;
    return `M0 ${left} C50 ${left} 50 ${right} 100 ${right} v${thick} ${back}z`;
  });
  return (
    <svg viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden="true">
      {RECIPIENTS.map((name, at) => (
        <path key={name} data-recipient={name} d={paths[at]} />
      ))}
    </svg>
  );
}
