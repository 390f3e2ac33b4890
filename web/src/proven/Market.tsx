// One proven market: its book, its trades, and the form for an order.

import {
  type ProvenAccountView,
  type ProvenBook,
  type ProvenTradeView,
  queries,
} from "@outcry/protocol";
import { type Signal, useSignal } from "@preact/signals";
import { api } from "../app/connection.ts";
import { priceText, sizeText } from "../market/figures.ts";
import { SideCell } from "../orders/cells.tsx";
import { clock } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { OrderForm } from "./OrderForm.tsx";
import { type ProvenMarket, REFRESH } from "./terms.ts";
import { t } from "./texts.ts";
import { wordFor } from "./wording.ts";

const ROWS = 10;

interface Props {
  market: ProvenMarket;
  account: ProvenAccountView | undefined;
  waits: boolean;
}

export function Market(props: Props) {
  const { market } = props;
  const price = useSignal("");
  const read = () => queries.proven.book(api, { symbol: market.symbol, depth: ROWS });
  const book = useLoaded(read, [], REFRESH);
  return (
    <>
      <Card title={t("market.book.label")}>
        <Loaded from={book}>
          {(found) => <Book book={found} market={market} price={price} />}
        </Loaded>
      </Card>
      <Card title={t("proven.order")}>
        <OrderForm {...props} book={book.value} price={price} />
      </Card>
      <Trades market={market} />
    </>
  );
}

interface BookProps {
  book: ProvenBook;
  market: ProvenMarket;
  price: Signal<string>;
}

function Book({ book, market: { grid, base }, price }: BookProps) {
  const columns = (side: "buy" | "sell"): Column<ProvenBook["bids"][number]>[] => [
    {
      title: t(`market.book.${side}`),
      cell: ([ticks]) => (
        <button type="button" class="quiet" onClick={() => (price.value = grid.price(ticks))}>
          <span class={side === "buy" ? "up" : "down"}>{priceText(grid, Number(ticks))}</span>
        </button>
      ),
    },
    { title: base.symbol, kind: "number", cell: ([, lots]) => sizeText(grid, lots) },
  ];
  return (
    <div class="proven-book">
      {(["buy", "sell"] as const).map((side) => (
        <Table
          key={side}
          label={t(`market.book.${side}`)}
          columns={columns(side)}
          rows={side === "buy" ? book.bids : book.asks}
          keyOf={([ticks]) => ticks}
          empty={t(`market.book.none.${side}`)}
        />
      ))}
    </div>
  );
}

function Trades({ market: { symbol, grid } }: { market: ProvenMarket }) {
  const listed = useLoaded(() => queries.proven.trades(api, { symbol, limit: ROWS }), [], REFRESH);
  const columns: Column<ProvenTradeView>[] = [
    { title: t("orders.column.time"), cell: (one) => clock(Number(one.time_ms)) },
    { title: t("orders.column.side"), cell: (one) => <SideCell side={one.side} /> },
    {
      title: t("orders.column.price"),
      kind: "number",
      cell: (one) => priceText(grid, Number(one.price)),
    },
    { title: t("orders.column.size"), kind: "number", cell: (one) => sizeText(grid, one.size) },
    { title: t("proven.state"), kind: "number", cell: (one) => wordFor("state", one.state) },
  ];
  return (
    <Card title={t("market.trades.label")}>
      <Loaded from={listed}>
        {({ trades }) => (
          <Table
            label={t("market.trades.label")}
            columns={columns}
            rows={trades}
            keyOf={({ number }) => number}
            empty={t("market.trades.none")}
          />
        )}
      </Loaded>
    </Card>
  );
}
