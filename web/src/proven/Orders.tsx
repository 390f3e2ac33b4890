// An owner's open orders in all proven markets, then the newest that have left the book.

import { type ProvenOrderView, queries } from "@outcry/protocol";
import { cancelProven } from "@outcry/protocol/states";
import { trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { priceText, sizeText } from "../market/figures.ts";
import { SideCell } from "../orders/cells.tsx";
import { carryOut } from "../orders/sending.ts";
import { moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Form, State } from "./controls.tsx";
import { type ProvenMarket, REFRESH } from "./terms.ts";
import { t } from "./texts.ts";

const RECENT_ROWS = 10;

type Row = ProvenOrderView & Pick<ProvenMarket, "grid">;

const COLUMNS: Column<Row>[] = [
  { title: t("orders.column.time"), cell: (row) => moment(Number(row.time_ms)) },
  { title: t("orders.column.market"), cell: (row) => row.market },
  { title: t("orders.column.side"), cell: (row) => <SideCell side={row.side} /> },
  { title: t("orders.column.price"), cell: (row) => priceText(row.grid, Number(row.price)) },
  { title: t("orders.column.size"), cell: (row) => sizeText(row.grid, row.size) },
  { title: t("orders.column.filled"), cell: (row) => sizeText(row.grid, row.filled) },
  { title: t("proven.state"), cell: (row) => <State state={row.state} /> },
  {
    title: t("proven.orders.reason"),
    cell: (row) => (row.state === "void" ? t("proven.orders.undone") : row.reason),
  },
];

export function Orders({ owner, markets }: { owner: string; markets: ProvenMarket[] }) {
  const orders = useLoaded(() => readOrders(owner), [owner], REFRESH);
  const withGrid = (order: ProvenOrderView) =>
    markets.filter(({ symbol }) => symbol === order.market).map(({ grid }) => ({ ...order, grid }));
  const cancel = ({ state_account, order }: Row) =>
    carryOut([cancelProven(BigInt(state_account), BigInt(order))], owner);
  const buttons: Column<Row> = {
    title: t("orders.column.actions"),
    kind: "buttons",
    cell: (row) =>
      row.state === "open" && (
        <Form action={t("orders.cancel")} tone="quiet" onSubmit={() => cancel(row)} />
      ),
  };
  return (
    <Card title={t("proven.orders")} columns={3}>
      <Loaded from={orders}>
        {(found) => (
          <Table
            label={t("proven.orders")}
            columns={trader.value ? [...COLUMNS, buttons] : COLUMNS}
            rows={found.flatMap(withGrid)}
            keyOf={({ position }) => position}
            empty={t("proven.orders.none")}
            stacks
          />
        )}
      </Loaded>
      <p class="report-note">{t("proven.orders.about")}</p>
    </Card>
  );
}

async function readOrders(address: string): Promise<ProvenOrderView[]> {
  const open = await queries.proven.orders(api, { address });
  const recent = await queries.proven.orders(api, { address, status: "all", limit: RECENT_ROWS });
  const both = [...open.orders, ...recent.orders];
  return [...new Map(both.map((order) => [order.position, order])).values()];
}
