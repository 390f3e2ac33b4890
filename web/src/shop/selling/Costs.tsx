// What publishing some drafts costs, before the seller does it.

import { percent } from "../../ui/format.ts";
import { Facts } from "../../ui/Report.tsx";
import { shopKey } from "../key.ts";
import { Shortfall } from "./controls.tsx";
import { costOf, type Draft } from "./draft.ts";
import { money, type Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

const PARTS = ["storage", "premium", "bond"] as const;

export function Costs({ drafts, tariff }: { drafts: Draft[]; tariff: Tariff }) {
  const costs = drafts.map((draft) => costOf(draft, tariff));
  const sum = (part: (typeof PARTS)[number]) => costs.reduce((all, one) => all + one[part], 0n);
  const facts = PARTS.filter(sum).map((part) => ({
    name: t(`selling.cost.${part}`),
    value: money(sum(part), tariff.stake),
  }));
  const commission = percent(Number(tariff.commission_ppm), 0);
  return (
    <>
      <Facts facts={[...facts, { name: t("selling.cost.commission"), value: commission }]} />
      <p class="report-note">{t("selling.cost.note")}</p>
      {!shopKey.value && <p class="report-note">{t("selling.cost.key")}</p>}
      <Shortfall units={sum("storage") + sum("premium") + sum("bond")} tariff={tariff} />
    </>
  );
}
