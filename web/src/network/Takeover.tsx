// What a third of the voting power costs, beside the value of the vault.

import type { TakeoverView, Units } from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import { NOTHING } from "../market/figures.ts";
import { amount } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts } from "../ui/Report.tsx";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";

const REFRESH_MS = 30_000;

export function Takeover() {
  const read = () => api.get<TakeoverView>("/v1/takeover");
  return (
    <Card title={t("network.takeover")} columns={3}>
      <Loaded from={useLoaded(read, [], { everyMs: REFRESH_MS })}>
        {(takeover) => <Facts facts={factsOf(takeover)} />}
      </Loaded>
      <p class="report-note">{t("network.takeover.about")}</p>
    </Card>
  );
}

function factsOf(takeover: TakeoverView) {
  const { reference, unpriced } = takeover;
  return [
    { name: t("network.takeover.stake"), value: tokens(takeover.stake, takeover.stake_token) },
    { name: t("network.takeover.value"), value: tokens(takeover.stake_value, reference) },
    {
      name: unpriced.length
        ? t("network.takeover.vault.without", { tokens: tamed(unpriced.join(", ")) })
        : t("network.takeover.vault"),
      value: tokens(takeover.vault_value, reference),
    },
    {
      name: t("network.takeover.admission"),
      value: t(takeover.needs_admission ? "network.takeover.required" : "network.takeover.open"),
    },
  ];
}

function tokens(units: Units | null, symbol: string): string {
  const token = network.token(symbol);
  return units === null || !token ? NOTHING : `${amount(units, token.decimals, 2)} ${token.symbol}`;
}
