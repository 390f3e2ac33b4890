// All that is public of funds: alerts, assets, queues and the treasury.

import {
  type AllocationView,
  type FundAlerts,
  type FundQueueView,
  type FundView,
  type QueueLevelView,
  queries,
  type TreasuryView,
  type Units,
} from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { METHOD, STATISTICS_MS, statisticsColumns } from "../liquidity/statistics.ts";
import { rangeText, sumText } from "../liquidity/wording.ts";
import { Address } from "../ui/Address.tsx";
import { grouped, moment, PPM, percent, signed, span } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { t } from "./texts.ts";

const REFRESH_MS = 5_000;
const TICK_RATIO = 1.0001;

type Sized = { fund: Units; shares: Units };

const keyOf = ({ fund, shares }: Sized) => `${fund} ${shares}`;
const SIZE: Column<Sized>[] = [
  { title: t("funds.fund"), cell: ({ fund }) => fund },
  { title: t("funds.shares"), kind: "number", cell: ({ shares }) => grouped(String(shares)) },
];
const FUNDS: Column<FundView>[] = [
  ...SIZE,
  { title: t("funds.range"), cell: rangeOf },
  {
    title: t("funds.assets"),
    kind: "number",
    cell: (one) =>
      sumText([
        [one.base_token, one.base],
        [one.quote_token, one.quote],
      ]),
  },
  { title: t("funds.idle"), kind: "number", cell: ({ idle_ppm }) => percent(Number(idle_ppm)) },
  {
    title: t("funds.deviation"),
    kind: "number",
    cell: (one) =>
      signed(percent((TICK_RATIO ** (Number(one.tick) - Number(one.mean_tick)) - 1) * PPM)),
  },
];
const QUEUES: Column<FundQueueView>[] = [
  ...SIZE,
  ...(["purchases", "batches", "expired"] as const).map(
    (name): Column<FundQueueView> => ({
      title: t(`funds.${name}`),
      kind: "number",
      cell: (queue) => queue[name],
    }),
  ),
  { title: t("funds.tickets"), cell: ({ levels }) => <div>{levels.map(levelLine)}</div> },
];

export function Monitor() {
  const state = useLoaded(read, [], { everyMs: REFRESH_MS });
  const isStale = state.value !== undefined && state.error !== undefined;
  return (
    <div class={isStale ? "report stale" : "report"}>
      <div class="report-head">
        <h1>{t("funds.title")}</h1>
        <p class="warning" aria-live="polite">
          {isStale && t("funds.stale")}
        </p>
        <a href={linkTo("private")}>{t("funds.buy")}</a>
      </div>
      <Loaded from={state}>
        {(found) =>
          found.funds.length ? (
            <>
              <FundList funds={found.funds} />
              <Alerts {...found.alerts} />
              <Card title={t("funds.queues")} columns={3}>
                <Table
                  label={t("funds.queues")}
                  columns={QUEUES}
                  rows={found.queues}
                  keyOf={keyOf}
                  empty={t("funds.queues.none")}
                  stacks
                />
                <p class="report-note">{t("funds.queues.about")}</p>
              </Card>
              <Card title={t("funds.treasury")} columns={3}>
                <Treasury {...found.treasury} />
              </Card>
            </>
          ) : (
            <p class="card empty">{t("funds.none")}</p>
          )
        }
      </Loaded>
    </div>
  );
}

function FundList({ funds }: { funds: FundView[] }) {
  const list = useLoaded(() => queries.funds.statistics(api), [], { everyMs: STATISTICS_MS }).value;
  const statistics = statisticsColumns(list?.reference, ({ fund }: FundView) =>
    list?.funds.find((one) => one.fund === fund),
  );
  return (
    <Card title={t("funds.all")} columns={3}>
      <Table
        label={t("funds.all")}
        columns={[...FUNDS, ...statistics]}
        rows={funds}
        keyOf={keyOf}
        empty=""
        stacks
      />
      <p class="report-note">
        {METHOD} {t("funds.method")}
      </p>
    </Card>
  );
}

function Alerts({ alerts, wrong_proofs }: FundAlerts) {
  return (
    <Card title={t("funds.alerts")} columns={3}>
      {alerts.map(({ kind, fund, value }) => (
        <p key={`${kind} ${fund}`} class="warning">
          {t(`funds.alert.${kind}`, { fund: fund ?? "", value })}
        </p>
      ))}
      {alerts.length === 0 && <p>{t("funds.alerts.none")}</p>}
      <p class="report-note">{t("funds.wrongProofs", { count: wrong_proofs })}</p>
    </Card>
  );
}

function Treasury(view: TreasuryView) {
  if (!view.address) return <p class="empty">{t("funds.treasury.none")}</p>;
  const money = ({ stake_units, dollar_units }: TreasuryView | AllocationView) =>
    sumText([
      [view.stake_token ?? 0, stake_units],
      [view.dollar_token ?? 0, dollar_units],
    ]);
  const facts = [
    { name: t("funds.account"), value: <Address hex={view.address} /> },
    { name: t("funds.free"), value: money(view) },
  ];
  const columns: Column<AllocationView>[] = [
    ...SIZE,
    { title: t("funds.allocated"), kind: "number", cell: money },
    { title: t("funds.until"), cell: ({ until_ms }) => moment(Number(until_ms)) },
  ];
  return (
    <>
      <Facts facts={facts} />
      <Table
        label={t("funds.allocated")}
        columns={columns}
        rows={view.allocations}
        keyOf={keyOf}
        empty={t("funds.allocated.none")}
        stacks
      />
    </>
  );
}

function rangeOf(fund: FundView): string {
  const market = network.market(fund.market);
  const range = { lower: Number(fund.lower), upper: Number(fund.upper) };
  return market?.kind === "spot" ? `${market.symbol}, ${rangeText(market, range)}` : fund.market;
}

function levelLine({ level, tickets, wait_ms }: QueueLevelView) {
  const wait = wait_ms === null ? t("funds.wait.long") : span(Number(wait_ms));
  return <div key={level}>{t("funds.level", { level, tickets, wait })}</div>;
}

async function read() {
  const [{ funds }, { queues }, treasury, alerts] = await Promise.all([
    queries.funds.funds(api),
    queries.funds.queues(api),
    queries.funds.treasury(api),
    queries.funds.alerts(api),
  ]);
  return { funds, queues, treasury, alerts };
}
