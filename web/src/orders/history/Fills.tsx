// The account's trades.

import { address, trader } from "../../account/session.ts";
import { t } from "../../app/texts.ts";
import { shareTrade } from "../../chat/share.ts";
import { priceText, sizeText } from "../../market/figures.ts";
import { amount, moment } from "../../ui/format.ts";
import { type Column, Table } from "../../ui/Table.tsx";
import { type InMarket, inMarkets, MarketCell, Nothing, SideCell } from "../cells.tsx";
import { fills } from "../following.ts";
import { feeToken, money } from "../wording.ts";
import type { Fill } from "./tape.ts";
import "../orders.css";

type Row = InMarket<Fill>;

export function Fills() {
  return (
    <div class="own-table">
      <Table
        label={t("orders.table.fills")}
        columns={columns()}
        rows={inMarkets(fills.value)}
        keyOf={({ key }) => key}
        empty={<Nothing of="fills" />}
        stacks
      />
    </div>
  );
}

function columns(): Column<Row>[] {
  const figure = (name: "price" | "size" | "value" | "fee", cell: (row: Row) => string) =>
    ({ title: t(`orders.column.${name}`), kind: "number", cell }) as const;
  return [
    {
      title: t("orders.column.time"),
      cell: (row) => <span class="muted">{moment(row.time_ms)}</span>,
    },
    {
      title: t("orders.column.market"),
      cell: (row) => <MarketCell market={row.listed} account={row.account} />,
    },
    { title: t("orders.column.side"), cell: (row) => <SideCell side={row.side} /> },
    figure("price", ({ listed, price }) => priceText(listed.grid, price)),
    figure("size", ({ listed, size }) => sizeText(listed.grid, size)),
    figure("value", ({ listed, price, size }) =>
      money(listed.grid.notional(price, size), listed.quote),
    ),
    figure("fee", feeText),
    { title: t("orders.column.role"), cell: (row) => t(`orders.role.${row.role}`) },
    { title: t("orders.column.actions"), kind: "buttons", cell: (row) => <Share fill={row} /> },
  ];
}

function feeText({ listed, side, fee }: Row): string {
  const { decimals, symbol } = feeToken(listed, side);
  return `${amount(fee, decimals)} ${symbol}`;
}

function Share({ fill }: { fill: Fill }) {
  if (!trader.value || fill.account !== address.value) return null;
  return (
    <button type="button" class="quiet" onClick={() => shareTrade(fill)}>
      {t("orders.share")}
    </button>
  );
}
