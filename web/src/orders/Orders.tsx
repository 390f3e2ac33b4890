// The account's orders: those that go on, and below them those that ended last.

import { type Signal, useSignal } from "@preact/signals";
import { trader } from "../account/session.ts";
import { hasText, t } from "../app/texts.ts";
import { NOTHING, priceText } from "../market/figures.ts";
import { ProofButton } from "../trust/ProofButton.tsx";
import { lazy } from "../ui/lazy.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Written } from "../ui/Written.tsx";
import { ChangeButtons, ChangeField, type Editing, editingOf } from "./Changing.tsx";
import {
  type InMarket,
  inMarkets,
  MarketCell,
  Nothing,
  Outdated,
  SideCell,
  TimeCell,
} from "./cells.tsx";
import { orders } from "./following.ts";
import { hasEnded, isChangeable, isLive, levelOf, type Order, scaleOf } from "./order.ts";
import { Progress, useSettling } from "./Progress.tsx";
import { cancelOrder } from "./sending.ts";
import { averagePrice, lotsText, refusalText } from "./wording.ts";
import "./orders.css";

const ROWS_MAX = 200; // more are counted, not shown

const Running = lazy(async () => (await import("./split/Running.tsx")).Running);

type Row = InMarket<Order>;

export function Orders() {
  const editing = useSignal<Editing | null>(null);
  const rows = inMarkets(orders.value.slice(0, ROWS_MAX));
  const hidden = orders.value.slice(ROWS_MAX).filter((order) => !hasEnded(order)).length;
  const isIncomplete = rows.length < Math.min(orders.value.length, ROWS_MAX);
  const split = inMarkets(
    orders.value.filter((one) => isLive(one) && (one.kind === "twap" || scaleOf(one))),
  );
  useSettling(rows);
  return (
    <div class="own-table">
      <Outdated />
      {split.length > 0 && <Running orders={split} />}
      <Table
        label={t("orders.table.orders")}
        columns={columnsOf(editing)}
        rows={rows}
        keyOf={({ key }) => key}
        empty={<Nothing of="orders" />}
        stacks
      />
      {isIncomplete && <p class="empty">{t("orders.table.unlisted")}</p>}
      {hidden > 0 && <p class="empty">{t("orders.table.hidden", { count: hidden })}</p>}
    </div>
  );
}

function columnsOf(editing: Signal<Editing | null>): Column<Row>[] {
  const edited = editing.value?.key;
  const isEdited = (row: Row) => row.key === edited && isLive(row) && trader.value !== null;
  return [
    {
      title: t("orders.column.time"),
      cell: (row) => (
        <TimeCell
          timeMs={row.timeMs}
          height={row.height}
          envelope={hasPlace(row) ? row.envelope : ""}
        />
      ),
    },
    {
      title: t("orders.column.market"),
      cell: (row) => <MarketCell market={row.listed} account={row.account} />,
    },
    {
      title: t("orders.column.order"),
      cell: (row) => (
        <>
          <SideCell side={row.side} />{" "}
          <span class="order-kind">{t(`orders.kind.${row.kind}`)}</span>
        </>
      ),
    },
    {
      title: t("orders.column.price"),
      kind: "number",
      cell: (row) =>
        isEdited(row) ? (
          <ChangeField row={row} measure="price" editing={editing} />
        ) : (
          levelText(row)
        ),
    },
    {
      title: t("orders.column.size"),
      kind: "number",
      cell: (row) =>
        isEdited(row) ? <ChangeField row={row} measure="size" editing={editing} /> : sizeText(row),
    },
    { title: t("orders.column.filled"), kind: "number", cell: (row) => <Filled row={row} /> },
    { title: t("orders.column.status"), cell: (row) => <Status order={row} /> },
    { title: t("orders.column.progress"), cell: (row) => <Progress order={row} /> },
    {
      title: t("orders.column.actions"),
      kind: "buttons",
      cell: (row) =>
        isEdited(row) ? (
          <ChangeButtons row={row} editing={editing} />
        ) : (
          <Buttons row={row} onChange={() => (editing.value = editingOf(row))} />
        ),
    },
  ];
}

/** An order at the market shows what it has traded at, once that is known. */
function levelText(row: Row): string {
  const { kind, trigger, traded, terms, listed } = row;
  const price = priceText(listed.grid, levelOf(row));
  if (trigger) {
    const limit = row.price ? priceText(listed.grid, row.price) : t("orders.kind.market");
    const when = terms?.when === "rises" || terms?.when === "falls" ? terms.when : "reaches";
    return t(`orders.trigger.${when}`, { trigger: price, limit });
  }
  if (kind !== "market" && row.price) return price;
  if (!traded?.lots) return t("orders.kind.market");
  return priceText(listed.grid, averagePrice(listed, traded));
}

function sizeText({ listed, change, size }: Row): string {
  return lotsText(listed, typeof change === "object" ? change.size : size);
}

function Filled({ row: { filled, size, listed } }: { row: Row }) {
  if (!filled) return <span class="muted">{NOTHING}</span>;
  const part = { "--part": `${Math.min(100, (100 * filled) / size)}%` };
  return (
    <span class={filled < size ? "partly" : ""} style={part}>
      {lotsText(listed, filled)}
    </span>
  );
}

function Status({ order }: { order: Order }) {
  const { status, change, filled, refusal, terms } = order;
  if (refusal || status === "unknown") {
    const why = refusal ? refusalText(refusal) : t("orders.status.unknown.about");
    return (
      <div class="trouble">
        <strong class="down">
          {t(refusal ? "orders.status.refused" : "orders.status.unknown")}
        </strong>{" "}
        <Written text={why} />
      </div>
    );
  }
  const changing = change && (change === "cancel" ? "cancelling" : "changing");
  const partly = status === "open" && filled > 0 && "partly";
  const following = status === "waiting" && terms?.entry && "following";
  const key = `orders.status.${(isLive(order) && changing) || partly || following || status}`;
  return (
    <span class={hasEnded(order) ? "muted ended" : ""}>
      {t(hasText(key) ? key : "orders.status.ended")}
    </span>
  );
}

/** The exchange's own orders come in no envelope, and name one of zeros. */
function hasPlace({ number, height, envelope }: Order): boolean {
  return (number > 0 || height > 0) && /[1-9a-f]/.test(envelope);
}

function Buttons({ row, onChange }: { row: Row; onChange: () => void }) {
  const { key, envelope, receipt, change, kind } = row;
  const isOwn = trader.value !== null && isLive(row) && kind !== "liquidation";
  return (
    <>
      {isOwn && (
        <>
          <button type="button" class="quiet" disabled={!isChangeable(row)} onClick={onChange}>
            {t("orders.change")}
          </button>
          <button
            type="button"
            class="quiet"
            disabled={change === "cancel"}
            onClick={() => cancelOrder(key)}
          >
            {t("orders.cancel")}
          </button>
        </>
      )}
      {hasPlace(row) && <ProofButton envelope={envelope} receipt={receipt} />}
    </>
  );
}
