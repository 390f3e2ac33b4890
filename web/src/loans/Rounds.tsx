// Liquidation rounds, the newest first: the sums that they have opened, and what their sales brought.

import type { RoundsView, RoundView, SaleView, Token } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { NOTHING } from "../market/figures.ts";
import { money } from "../orders/wording.ts";
import { Address } from "../ui/Address.tsx";
import { grouped, moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { exactly, priceUnits, type Terms } from "./terms.ts";
import { t } from "./texts.ts";

const ROWS = 10;
const REFRESH_MS = 3_000;
const OUTCOMES = {
  rewards: "muted",
  surplus: "muted",
  reserve_loss: "warning",
  lenders_loss: "down",
};

export function Rounds({ terms: { view, lent } }: { terms: Terms }) {
  const before = useSignal<number | null>(null); // null: the newest, whichever they are
  const read = () => api.get<RoundsView>("/v1/loans/rounds", { limit: ROWS, before: before.value });
  const listed = useLoaded(read, [before.value], { everyMs: REFRESH_MS });
  const newest = before.value ? before.value - 1 : (listed.value?.rounds[0]?.number ?? view.rounds);
  const oldest = Math.max(1, newest - ROWS + 1);
  const newer = () => (before.value = newest + ROWS < view.rounds ? newest + ROWS + 1 : null);
  const older = () => {
    if (oldest > 1) before.value = oldest;
  };
  // Unlike one that is `disabled`, such a button keeps the keyboard's focus.
  const pages = view.rounds > ROWS && (
    <div class="row loans-pages">
      <span class="muted">{t("loans.rounds.shown", { newest, oldest, count: view.rounds })}</span>
      <button type="button" aria-disabled={before.value === null} onClick={newer}>
        {t("loans.rounds.newer")}
      </button>
      <button type="button" aria-disabled={oldest === 1} onClick={older}>
        {t("loans.rounds.older")}
      </button>
    </div>
  );
  return (
    <Card title={t("loans.rounds")} columns={3} beside={pages}>
      <Loaded from={listed}>
        {({ rounds }) => (
          <div class="loans-rounds">
            <Table
              label={t("loans.rounds")}
              columns={columnsFor(lent)}
              rows={rounds.slice(0, ROWS)}
              keyOf={({ number }) => number}
              empty={t("loans.rounds.none")}
              stacks
            />
          </div>
        )}
      </Loaded>
      <p class="report-note">{t("loans.rounds.about")}</p>
    </Card>
  );
}

function columnsFor(lent: Token): Column<RoundView>[] {
  return [
    { title: t("loans.round"), cell: ({ number }) => grouped(String(number)) },
    { title: t("loans.time"), cell: ({ time_ms }) => moment(time_ms) },
    {
      title: t("loans.positions"),
      cell: ({ positions, is_single }) => (
        <>
          {positions} {is_single && <span class="badge warning">{t("loans.disclosed")}</span>}
        </>
      ),
    },
    { title: t("loans.debt"), kind: "number", cell: ({ debt }) => money(debt, lent) },
    {
      title: t("loans.meanHealth"),
      kind: "number",
      cell: ({ health_percent }) => `${health_percent}%`,
    },
    { title: t("loans.finder"), cell: ({ finder }) => <Address hex={finder} /> },
    { title: t("loans.seized"), cell: (round) => <Seized round={round} lent={lent} /> },
    { title: t("loans.sale"), cell: ({ sale }) => <Sale sale={sale} lent={lent} /> },
  ];
}

function Seized({ round, lent }: { round: RoundView; lent: Token }) {
  const lines = round.seized.flatMap(({ token: id, units, price }) => {
    const token = network.token(id);
    if (!token || !BigInt(units)) return [];
    const values = { sum: exactly(units, token), price: money(priceUnits(price, token), lent) };
    return <div key={id}>{t("loans.seized.at", values)}</div>;
  });
  return lines.length > 0 ? lines : NOTHING;
}

function Sale({ sale, lent }: { sale: SaleView | null; lent: Token }) {
  if (!sale) return <span class="warning">{t("loans.sale.runs")}</span>;
  const values = { proceeds: money(sale.proceeds, lent), claim: money(sale.claim, lent) };
  const names = (Object.keys(OUTCOMES) as (keyof typeof OUTCOMES)[]).filter((name) =>
    BigInt(sale[name]),
  );
  return (
    <>
      <div>{t("loans.sale.brought", values)}</div>
      {names.map((name) => (
        <div key={name} class={OUTCOMES[name]}>
          {t(`loans.sale.${name}`, { sum: money(sale[name], lent) })}
        </div>
      ))}
    </>
  );
}
