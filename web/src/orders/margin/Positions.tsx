// The account's positions in perpetual markets, and the margin behind them.

import type { MarginView, Units } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { trader } from "../../account/session.ts";
import { network } from "../../app/connection.ts";
import { t } from "../../app/texts.ts";
import { changeText, NOTHING, priceText, sizeText } from "../../market/figures.ts";
import { signed, toneOf } from "../../ui/format.ts";
import { type Column, Table } from "../../ui/Table.tsx";
import { type InMarket, inMarkets, MarketCell, Nothing } from "../cells.tsx";
import { type Position, positions } from "../own.ts";
import { figure, money } from "../wording.ts";
import { useClosingQuotes } from "./closing.ts";
import { MarginDialog, ProtectDialog } from "./dialogs.ts";
import { CloseDialog, triggersText } from "./Exits.tsx";
import { IdleBalance } from "./IdleBalance.tsx";
import { PPM } from "./leverage.ts";
import { crossMargin } from "./margins.ts";
import "../orders.css";

const NEAR_PERCENT = 2; // of the mark; a liquidation price that is nearer stands out

type Row = InMarket<Position>;
type Opened = { dialog: "close" | "protect" | "margin"; key: string };

export function Positions() {
  const opened = useSignal<Opened | null>(null);
  const rows = inMarkets(positions.value);
  const quotesOf = useClosingQuotes(rows);
  const cross = crossMargin.value;
  const row = rows.find(({ key }) => key === opened.value?.key);
  const margin = row?.margin ?? (opened.value?.key === "" ? cross : undefined);
  const dialog = trader.value && opened.value?.dialog;
  // Above isolated positions alone, an empty cross margin would seem to be theirs.
  const hasSummary = cross && (rows.length === 0 || BigInt(cross.equity) !== 0n);
  const close = () => (opened.value = null);
  // A position can end under its dialog, which must not come back with the next one.
  if (opened.value && !margin) close();
  return (
    <div class="own-table positions">
      {hasSummary && (
        <Summary margin={cross} onMove={() => (opened.value = { dialog: "margin", key: "" })} />
      )}
      <IdleBalance />
      <Alarms rows={rows} />
      <Table
        label={t("orders.table.positions")}
        columns={columnsOf((chosen) => (opened.value = chosen))}
        rows={rows}
        keyOf={({ key }) => key}
        empty={<Nothing of="positions" />}
        stacks
      />
      {row && dialog === "close" && (
        <CloseDialog position={row} quotesOf={quotesOf} onClose={close} />
      )}
      {row && dialog === "protect" && <ProtectDialog position={row} onClose={close} />}
      {margin && dialog === "margin" && <MarginDialog margin={margin} onClose={close} />}
    </div>
  );
}

function Summary({ margin, onMove }: { margin: MarginView; onMove: () => void }) {
  const token = network.token(margin.token);
  if (!token) return null;
  return (
    <div class="margin-summary">
      <dl aria-label={t("orders.margin.cross")}>
        {(["equity", "free", "maintenance"] as const).map((name) => (
          <div key={name}>
            <dt class="muted">{t(`orders.margin.${name}`)}</dt>
            <dd>{money(margin[name], token)}</dd>
          </div>
        ))}
      </dl>
      {trader.value && (
        <button type="button" class="link" onClick={onMove}>
          {t("orders.margin.move")}
        </button>
      )}
    </div>
  );
}

function Alarms({ rows }: { rows: Row[] }) {
  return (
    <div role="alert">
      {rows.map(
        ({ key, market, margin: { health } }) =>
          health !== "healthy" && (
            <p key={key} class="alarm">
              {t(`orders.health.${health}`, { market })}
            </p>
          ),
      )}
    </div>
  );
}

function columnsOf(open: (opened: Opened) => void): Column<Row>[] {
  type Name = "size" | "entry" | "mark" | "liquidation" | "backing" | "exits" | Gained;
  type Gained = "profit" | "realised" | "funding";
  const number = (name: Name, cell: Column<Row>["cell"]) =>
    ({ title: t(`orders.column.${name}`), kind: "number", cell }) as const;
  const gained = (name: Gained) => number(name, (row) => <Gain units={row.view[name]} row={row} />);
  return [
    {
      title: t("orders.column.market"),
      cell: ({ listed, margin, view }) => (
        <>
          <MarketCell market={listed} account={margin.address} />{" "}
          <span class="badge">{t("orders.leverage.short", { times: view.leverage })}</span>
        </>
      ),
    },
    number("size", ({ listed, size }) => (
      <span class={toneOf(size)}>
        {t(size > 0 ? "orders.long" : "orders.short", {
          size: sizeText(listed.grid, Math.abs(size)),
        })}
      </span>
    )),
    number("entry", ({ listed, entry }) => priceText(listed.grid, entry)),
    number("mark", ({ listed, view }) => priceText(listed.grid, view.mark)),
    number("liquidation", (row) => <Liquidation row={row} />),
    number("profit", (row) => <Profit row={row} />),
    gained("realised"),
    gained("funding"),
    number("backing", ({ margin, listed }) => figure(margin.equity, listed.quote)),
    number("exits", (row) => <Triggers row={row} />),
    {
      title: t("orders.column.actions"),
      kind: "buttons",
      cell: (row) => trader.value && <Buttons row={row} open={open} />,
    },
  ];
}

function Gain({ units, row }: { units: Units; row: Row }) {
  return <span class={toneOf(units)}>{signed(figure(units, row.listed.quote))}</span>;
}

/** The open profit, also in percent of the margin that the entry takes at this leverage. */
function Profit({ row: { view, listed, size } }: { row: Row }) {
  const cost = BigInt(view.cost) * BigInt(Math.sign(size));
  const ppm = cost ? (BigInt(view.profit) * BigInt(view.leverage) * PPM) / cost : 0n;
  return (
    <span class={`profit ${toneOf(view.profit)}`} title={t("orders.profit.about")}>
      {signed(figure(view.profit, listed.quote))} ({changeText(Number(ppm))})
    </span>
  );
}

function Liquidation({ row: { liquidation, view, margin, listed } }: { row: Row }) {
  if (liquidation === null) return <span class="muted">{t("orders.figure.never")}</span>;
  const away = (100 * Math.abs(liquidation - view.mark)) / view.mark;
  const price = priceText(listed.grid, liquidation);
  if (away >= NEAR_PERCENT && margin.health === "healthy") return <>{price}</>;
  return (
    <span class={margin.health === "healthy" ? "warning" : "down"}>
      {t("orders.nearLiquidation", { price, percent: away.toFixed(1) })}
    </span>
  );
}

function Triggers({ row }: { row: Row }) {
  const [profit, loss] = [triggersText(row, "take-profit"), triggersText(row, "stop-loss")];
  if (!profit && !loss) return NOTHING;
  return (
    <span class="triggers">
      <span title={profit}>{profit || NOTHING}</span> <span title={loss}>/ {loss || NOTHING}</span>
    </span>
  );
}

function Buttons({ row: { key, margin }, open }: { row: Row; open: (opened: Opened) => void }) {
  const dialogs: Opened["dialog"][] = margin.isolated
    ? ["margin", "protect", "close"]
    : ["protect", "close"];
  return (
    <>
      {dialogs.map((dialog) => (
        <button key={dialog} type="button" class="quiet" onClick={() => open({ dialog, key })}>
          {t(`orders.position.${dialog}`)}
        </button>
      ))}
    </>
  );
}
