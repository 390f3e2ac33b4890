// Choosing a position's range, and the price of a pool that has none.

import { type Range, tickAt } from "@outcry/protocol/liquidity";
import { Field } from "../ui/Field.tsx";
import { Card } from "../ui/Report.tsx";
import { boundsOf, type Draft, type Plan } from "./draft.ts";
import type { Pool } from "./pools.ts";
import { RangeChart } from "./RangeChart.tsx";
import { rangeAround } from "./ranges.ts";
import { t } from "./texts.ts";

export interface Editing {
  pool: Pool;
  plan: Plan;
  edit: (change: Partial<Draft>) => void;
}

// The wide one is a little more than cover needs, so that the price may move meanwhile.
const PRESETS = [
  ["narrow", 1.02],
  ["medium", 1.1],
  ["wide", 2.05],
  ["full", Infinity],
] as const;

export function RangeCard({ pool: { venue }, plan, edit }: Editing) {
  const unit = venue.market.quote.symbol;
  const tick = plan.root ? tickAt(plan.root) : null;
  const choose = (range: Range) => edit({ bounds: boundsOf(venue, range) });
  const presets = tick !== null && (
    <div class="row">
      {PRESETS.map(([name, factor]) => (
        <button
          key={name}
          type="button"
          onClick={() => choose(rangeAround(tick, factor, venue.curve.spacing))}
        >
          {t(`liquidity.preset.${name}`)}
        </button>
      ))}
    </div>
  );
  return (
    <Card title={t("liquidity.range")} columns={2} beside={presets}>
      {plan.price !== null && (
        <>
          <p class="warning">{t("liquidity.start.about")}</p>
          <Field
            label={t("liquidity.start")}
            unit={unit}
            value={plan.price}
            onValue={(price) => edit({ price })}
          />
        </>
      )}
      {tick !== null && (
        <RangeChart venue={venue} tick={tick} range={plan.range} onRange={choose} />
      )}
      <div class="range-fields">
        {(["lower", "upper"] as const).map((bound) => (
          <Field
            key={bound}
            label={t(`liquidity.${bound}`)}
            unit={unit}
            value={plan.bounds[bound]}
            onValue={(text) => edit({ bounds: { ...plan.bounds, [bound]: text } })}
          />
        ))}
      </div>
      <p class="report-note">{t("liquidity.range.about")}</p>
    </Card>
  );
}
