// What all accounts hold together: tokens, margin and positions.

import type { PositionView } from "@outcry/protocol";
import { network } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { NOTHING, priceText, sizeText } from "../market/figures.ts";
import { amount, signed, toneOf } from "../ui/format.ts";
import { Card, ppmOf, Share } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { type Estate, sum, valueText } from "./estate.ts";
import { t } from "./texts.ts";

interface Holding {
  name: string;
  free: string;
  reserved: string;
  /** null for a token without a price. */
  value: bigint | null;
}

export function Holdings({ estate }: { estate: Estate }) {
  const columns: Column<Holding>[] = [
    { title: t("portfolio.asset"), cell: ({ name }) => <strong>{name}</strong> },
    { title: t("portfolio.free"), kind: "number", cell: ({ free }) => free },
    { title: t("portfolio.reserved"), kind: "number", cell: ({ reserved }) => reserved },
    {
      title: t("portfolio.worth"),
      kind: "number",
      cell: ({ value }) =>
        value === null ? t("portfolio.noPrice") : valueText(value, estate.reference),
    },
    {
      title: t("portfolio.share"),
      kind: "number",
      cell: ({ value }) => (value ? <Share ppm={ppmOf(value, estate.now.value)} /> : NOTHING),
    },
  ];
  return (
    <Card title={t("portfolio.holdings")} columns={2}>
      <Table
        label={t("portfolio.holdings")}
        columns={columns}
        rows={holdingsOf(estate)}
        keyOf={({ name }) => name}
        empty={t("portfolio.holdings.none")}
        stacks
      />
      <Positions estate={estate} />
    </Card>
  );
}

function holdingsOf({ accounts, risks, now, elsewhere }: Estate): Holding[] {
  const tokens = network.tokens.flatMap(({ id, symbol, decimals }): Holding[] => {
    const own = accounts.flatMap(({ balances }) => balances.filter(({ token }) => token === id));
    const [free, reserved] = [sum(own.map((one) => one.free)), sum(own.map((one) => one.reserved))];
    if (free + reserved === 0n) return [];
    const held = risks.flatMap(({ holdings }) => holdings.filter(({ token }) => token === id));
    const values = held.flatMap(({ value }) => value ?? []);
    const texts = { free: amount(free, decimals), reserved: amount(reserved, decimals) };
    return [{ name: symbol, ...texts, value: values.length ? sum(values) : null }];
  });
  const value = BigInt(now.margin);
  const margin = { name: t("portfolio.margin"), free: NOTHING, reserved: NOTHING, value };
  const name = elsewhere.places.map((place) => t(`portfolio.${place}`)).join(" + ");
  const rest = { ...margin, name, value: elsewhere.value };
  return [...tokens, ...[margin, rest].filter((one) => one.value)].sort((one, other) =>
    Number((other.value ?? 0n) - (one.value ?? 0n)),
  );
}

function Positions({ estate }: { estate: Estate }) {
  const rows = estate.margins.flatMap(({ address, positions }) =>
    positions.flatMap((position) => {
      const market = network.market(position.market);
      return market ? [{ ...position, key: `${address} ${market.id}`, listed: market }] : [];
    }),
  );
  if (rows.length === 0) return null;
  const side = ({ size }: PositionView) => (size > 0 ? "long" : "short");
  const columns: Column<(typeof rows)[number]>[] = [
    {
      title: t("portfolio.position"),
      cell: ({ listed }) => <a href={linkTo("trade", listed.symbol)}>{listed.symbol}</a>,
    },
    {
      title: t("portfolio.size"),
      kind: "number",
      cell: (row) => (
        <span class={toneOf(row.size)}>
          {t(`portfolio.${side(row)}`, { size: sizeText(row.listed.grid, Math.abs(row.size)) })}
        </span>
      ),
    },
    {
      title: t("portfolio.entry"),
      kind: "number",
      cell: ({ listed: { grid }, cost, size }) =>
        priceText(grid, Number(BigInt(cost) / grid.notional(1, size || 1))),
    },
    {
      title: t("portfolio.mark"),
      kind: "number",
      cell: ({ listed, mark }) => priceText(listed.grid, mark),
    },
    {
      title: t("portfolio.liquidation"),
      kind: "number",
      cell: ({ listed, liquidation_price }) => priceText(listed.grid, liquidation_price),
    },
    {
      title: t("portfolio.profit"),
      kind: "number",
      cell: ({ listed, profit }) => (
        <span class={toneOf(profit)}>{signed(valueText(profit, listed.quote))}</span>
      ),
    },
  ];
  const label = t("portfolio.positions");
  return (
    <Table
      label={label}
      columns={columns}
      rows={rows}
      keyOf={({ key }) => key}
      empty={null}
      stacks
    />
  );
}
