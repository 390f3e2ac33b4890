// Where the money of all accounts is, at which prices it counts, and the open positions.

import type { HoldingRow, PositionView } from "@outcry/protocol";
import { network } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { NOTHING, priceText, sizeText } from "../market/figures.ts";
import { ADDRESS } from "../ui/explorers.ts";
import { moment, shortened, signed, toneOf } from "../ui/format.ts";
import { Card, ppmOf, Share } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { tamed } from "../ui/Written.tsx";
import { type Estate, unitsText, valueText } from "./estate.ts";
import { hasText, t } from "./texts.ts";
import { totalOf, valueAt } from "./valuation.ts";

const OLD_PRICE_MS = 60_000; // from this age on, a price is shown with its time

/** A line of the table: a balance, or all tokens of one item, such as a pool position. */
interface Line {
  key: string;
  first: HoldingRow;
  rows: HoldingRow[];
}

export function Holdings({ estate }: { estate: Estate }) {
  const columns: Column<Line>[] = [
    { title: t("portfolio.place"), cell: ({ first }) => <Place row={first} /> },
    {
      title: t("portfolio.amount"),
      kind: "number",
      cell: ({ rows }) => (
        <span class="holding-lines">
          {rows.map(({ token, units }, at) => (
            <span key={at}>{unitsText(units, Number(token))}</span>
          ))}
        </span>
      ),
    },
    { title: t("portfolio.worth"), kind: "number", cell: ({ rows }) => worthText(rows, estate) },
    {
      title: t("portfolio.share"),
      kind: "number",
      cell: ({ rows }) =>
        totalOf(rows) > 0n ? <Share ppm={ppmOf(totalOf(rows), estate.whole.total)} /> : NOTHING,
    },
  ];
  return (
    <Card title={t("portfolio.holdings")} columns={2}>
      <Table
        label={t("portfolio.holdings")}
        columns={columns}
        rows={linesOf(estate.whole.holdings)}
        keyOf={({ key }) => key}
        empty={t("portfolio.holdings.none")}
        stacks
      />
      <p class="report-note">{priceTexts(estate).join(" ")}</p>
      <Positions estate={estate} />
    </Card>
  );
}

/** The lines of one place stand together, and the most valuable place comes first. */
function linesOf(holdings: HoldingRow[]): Line[] {
  const [lines, places] = [new Map<string, Line>(), new Map<string, bigint>()];
  for (const row of holdings) {
    const key = [row.subaccount, row.place, row.item || row.token, row.locked, row.until_ms].join();
    lines.set(key, { key, first: row, rows: [...(lines.get(key)?.rows ?? []), row] });
    places.set(row.place, (places.get(row.place) ?? 0n) + totalOf([row]));
  }
  const ofPlace = ({ first }: Line) => places.get(first.place) ?? 0n;
  return [...lines.values()].sort(
    (one, other) =>
      Number(ofPlace(other) - ofPlace(one)) ||
      one.first.place.localeCompare(other.first.place) ||
      Number(totalOf(other.rows) - totalOf(one.rows)),
  );
}

function Place({ row: { place, item, subaccount, locked, until_ms } }: { row: HoldingRow }) {
  const name = `portfolio.place.${place}`;
  const what = ADDRESS.test(item) ? shortened(item) : tamed(item);
  const details = [what, subaccount && t("portfolio.subaccount", { subaccount })];
  const lock = { reason: tamed(locked), until: moment(Number(until_ms)) };
  return (
    <span class="holding-lines">
      <span>
        <strong>{hasText(name) ? t(name) : tamed(place)}</strong>{" "}
        <span class="muted">{details.filter(Boolean).join(", ")}</span>
      </span>
      {locked && (
        <small class="warning">
          {t(until_ms === null ? "portfolio.locked" : "portfolio.locked.until", lock)}
        </small>
      )}
    </span>
  );
}

function worthText(rows: HoldingRow[], { reference }: Estate): string {
  const unpriced = rows.filter(({ value }) => value === null);
  if (unpriced.length === rows.length) return t("portfolio.noPrice");
  const symbols = unpriced.map(({ symbol }) => tamed(symbol));
  return [valueText(totalOf(rows), reference), ...symbols].join(" + ");
}

function priceTexts({ whole, reference }: Estate): string[] {
  const held = new Set(whole.holdings.map(({ token }) => token));
  return whole.prices.flatMap(({ token: id, source, age_ms }) => {
    const token = network.token(Number(id));
    if (!token || !held.has(id) || token.id === reference.id) return [];
    const units = valueAt(whole, token.id, 10n ** BigInt(token.decimals)) ?? 0n;
    const isOld = Number(age_ms) >= OLD_PRICE_MS;
    const origin = [
      t(source === "index" ? "portfolio.price.index" : "portfolio.price.trade"),
      age_ms === null ? t("portfolio.price.stopped") : isOld && moment(+whole.time_ms - +age_ms),
    ];
    const price = { symbol: token.symbol, price: unitsText(units, reference.id) };
    return t("portfolio.price.is", { ...price, origin: origin.filter(Boolean).join(", ") });
  });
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
