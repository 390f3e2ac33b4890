// The account's purchases and sales, also those that the exchange has forced.

import type { AccountFillView } from "@outcry/protocol";
import { address, trader } from "../../account/session.ts";
import { hasText, t } from "../../app/texts.ts";
import { shareTrade } from "../../chat/share.ts";
import { NOTHING, priceText, sizeText } from "../../market/figures.ts";
import { amount, signed, toneOf } from "../../ui/format.ts";
import { type Column, Table } from "../../ui/Table.tsx";
import { isForced } from "../announcing.ts";
import {
  type InMarket,
  inMarkets,
  MarketCell,
  Nothing,
  Outdated,
  SideCell,
  TimeCell,
} from "../cells.tsx";
import { fills } from "../following.ts";
import { feeToken, money } from "../wording.ts";
import "../orders.css";

type Row = InMarket<AccountFillView & { key: string }>;

export function Fills() {
  return (
    <div class="own-table">
      <Outdated />
      <Table
        label={t("orders.table.fills")}
        columns={columns()}
        rows={inMarkets(fills.value.map(keyed))}
        keyOf={({ key }) => key}
        empty={<Nothing of="fills" />}
        stacks
      />
    </div>
  );
}

/** An account and its subaccount can be the two sides of one trade. */
function keyed(fill: AccountFillView, at: number) {
  return { ...fill, key: fill.number ? `${fill.market}/${fill.number}/${fill.side}` : `${at}` };
}

function columns(): Column<Row>[] {
  const figure = (name: "price" | "size" | "value" | "fee", cell: (row: Row) => string) =>
    ({ title: t(`orders.column.${name}`), kind: "number", cell }) as const;
  return [
    {
      title: t("orders.column.time"),
      cell: (row) => <TimeCell timeMs={row.time_ms} height={row.height} />,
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
    { title: t("orders.column.realised"), kind: "number", cell: (row) => <Realised fill={row} /> },
    { title: t("orders.column.role"), cell: (row) => <Role fill={row} /> },
    { title: t("orders.column.actions"), kind: "buttons", cell: (row) => <Share fill={row} /> },
  ];
}

function feeText({ listed, side, fee }: Row): string {
  const { decimals, symbol } = feeToken(listed, side);
  return `${amount(fee, decimals)} ${symbol}`;
}

function Realised({ fill: { realised, listed } }: { fill: Row }) {
  if (!realised || BigInt(realised) === 0n) return <span class="muted">{NOTHING}</span>;
  return <span class={toneOf(realised)}>{signed(money(realised, listed.quote))}</span>;
}

function Role({ fill }: { fill: Row }) {
  const cause = `orders.cause.${fill.cause}`;
  const text = t(hasText(cause) ? cause : `orders.role.${fill.role}`);
  return <span class={isForced(fill) ? "warning" : ""}>{text}</span>;
}

function Share({ fill }: { fill: Row }) {
  if (!trader.value || fill.account !== address.value || fill.cause !== "trade") return null;
  return (
    <button type="button" class="quiet" onClick={() => shareTrade(fill)}>
      {t("orders.share")}
    </button>
  );
}
