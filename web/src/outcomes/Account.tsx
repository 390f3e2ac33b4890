// The account's positions, orders and history in all outcome markets.

import {
  encoders,
  type OutcomeAccountView,
  type OutcomeEntryView,
  type OutcomeOrderView,
  type OutcomePositionView,
  queries,
  type Token,
  type Units,
} from "@outcry/protocol";
import { useAttempt } from "../account/attempt.tsx";
import { address, trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { notifyError } from "../app/notices.ts";
import { moment, signed } from "../ui/format.ts";
import { Loaded, type Loading, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Tabs } from "../ui/Tabs.tsx";
import { Written } from "../ui/Written.tsx";
import { ANSWERS, type Terms } from "./contracts.ts";
import { Paged } from "./controls.tsx";
import { REFRESH, send } from "./sending.ts";
import { t } from "./texts.ts";
import { countText, linkToMarket, priceText, stateText, sumText } from "./wording.ts";

export const MARKET_COLUMN: Column<{ outcome: Units; question?: string }> = {
  title: t("outcomes.market"),
  cell: ({ outcome, question }) => (
    <a href={linkToMarket(outcome)}>
      <Written text={question ? `${outcome}. ${question}` : t("outcomes.numbered", { outcome })} />
    </a>
  ),
};
const CONTRACT_COLUMNS: Column<{ yes: Units; no: Units }>[] = ANSWERS.map((answer) => ({
  title: t(`outcomes.${answer}`),
  kind: "number",
  cell: (row) => countText(row[answer]),
}));

type Own = Loading<OutcomeAccountView | null>;

/** Its value is null without an account. */
export function useAccount(): Own {
  const shown = address.value;
  const read = async () => (shown ? queries.outcomes.account(api, { address: shown }) : null);
  return useLoaded(read, [shown], REFRESH);
}

export function Account({ from, terms: { token } }: { from: Own; terms: Terms }) {
  const tabsOf = ({ positions, orders }: OutcomeAccountView) => [
    {
      name: "positions",
      label: t("outcomes.positions.count", { count: positions.length }),
      content: <Positions rows={positions} />,
    },
    {
      name: "orders",
      label: t("outcomes.orders.count", { count: orders.length }),
      content: <Orders rows={orders} token={token} />,
    },
    { name: "history", label: t("outcomes.history"), content: <History token={token} /> },
  ];
  const bonds = from.value?.bond_units;
  const note = bonds ? t("outcomes.bonds", { sum: sumText(bonds, token) }) : "";
  return (
    <Card title={t("outcomes.own")} columns={3} beside={<span class="muted">{note}</span>}>
      <Loaded from={from}>
        {(own) =>
          own ? (
            <Tabs label={t("outcomes.own")} tabs={tabsOf(own)} />
          ) : (
            <p class="empty">{t("outcomes.own.nobody")}</p>
          )
        }
      </Loaded>
    </Card>
  );
}

function Positions({ rows }: { rows: OutcomePositionView[] }) {
  const joined = rows.map(({ market, ...position }) => ({ ...market, ...position }));
  return (
    <Table<(typeof joined)[number]>
      label={t("app.tab.positions")}
      columns={[
        MARKET_COLUMN,
        ...CONTRACT_COLUMNS,
        { title: t("outcomes.state"), cell: stateText },
      ]}
      rows={joined}
      keyOf={({ outcome }) => outcome}
      empty={t("outcomes.positions.none")}
      stacks
    />
  );
}

function Orders({ rows, token }: { rows: OutcomeOrderView[]; token: Token }) {
  const columns: Column<OutcomeOrderView>[] = [
    MARKET_COLUMN,
    { title: t("outcomes.side"), cell: ({ side, answer }) => t(`outcomes.${side}.${answer}`) },
    { title: t("outcomes.price"), kind: "number", cell: ({ price }) => priceText(price) },
    {
      title: t("outcomes.remaining"),
      kind: "number",
      cell: ({ remaining, size }) =>
        t("outcomes.part", { part: countText(remaining), whole: countText(size) }),
    },
    {
      title: t("orders.column.actions"),
      kind: "buttons",
      cell: (row) => trader.value && <CancelButton {...row} token={token} />,
    },
  ];
  return (
    <Table
      label={t("app.tab.orders")}
      columns={columns}
      rows={rows}
      keyOf={({ order }) => order}
      empty={t("outcomes.orders.none")}
      stacks
    />
  );
}

function CancelButton({ outcome, order, token }: OutcomeOrderView & { token: Token }) {
  const { isBusy, run } = useAttempt();
  const cancel = () =>
    send(encoders.cancelOutcome(BigInt(outcome), BigInt(order)), token).catch(notifyError);
  return (
    <button
      type="button"
      aria-label={t("outcomes.cancel.order", { order })}
      disabled={isBusy}
      onClick={() => run(cancel)}
    >
      {t("outcomes.cancel")}
    </button>
  );
}

function History({ token }: { token: Token }) {
  const columns: Column<OutcomeEntryView>[] = [
    MARKET_COLUMN,
    { title: t("outcomes.time"), cell: ({ time_ms }) => moment(Number(time_ms)) },
    { title: t("orders.column.kind"), cell: ({ kind }) => t(`outcomes.entry.${kind}`) },
    ...CONTRACT_COLUMNS,
    {
      title: t("account.amount"),
      kind: "number",
      cell: ({ kind, units }) => signed(sumText(kind === "buy" ? -BigInt(units) : units, token)),
    },
    { title: t("outcomes.fee"), kind: "number", cell: ({ fee }) => sumText(fee, token) },
  ];
  const whose = { address: address.value ?? "" };
  return (
    <Paged
      read={async (page) => (await queries.outcomes.history(api, { ...whose, ...page })).entries}
      cursorOf={({ position }) => position}
    >
      {(rows) => (
        <Table
          label={t("outcomes.history")}
          columns={columns}
          rows={rows}
          keyOf={({ position }) => position}
          empty={t("outcomes.history.none")}
          stacks
        />
      )}
    </Paged>
  );
}
