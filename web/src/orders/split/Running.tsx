// How far each TWAP order and each scale has come, with a button that ends all of it.

import type { ParentOrders } from "@outcry/protocol";
import { trader } from "../../account/session.ts";
import { api } from "../../app/connection.ts";
import { priceText, sizeText } from "../../market/figures.ts";
import { moment } from "../../ui/format.ts";
import { useLoaded } from "../../ui/loading.tsx";
import { ppmOf, Share } from "../../ui/Report.tsx";
import { type InMarket, MarketCell, SideCell } from "../cells.tsx";
import { orders as allOrders } from "../following.ts";
import { type Order, scaleOf } from "../order.ts";
import { cancelOrder } from "../sending.ts";
import { averagePrice } from "../wording.ts";
import { t } from "./texts.ts";
import "./split.css";

const REFRESH = { everyMs: 60_000 }; // a halt of its market puts off the end of a TWAP order

type Group = [InMarket<Order>, ...InMarket<Order>[]];

export function Running({ orders }: { orders: InMarket<Order>[] }) {
  const groups = new Map<string, Group>();
  for (const order of orders) {
    const name = [order.account, order.market, scaleOf(order)?.name ?? order.key].join();
    groups.set(name, [order, ...(groups.get(name) ?? [])]);
  }
  return (
    <ul class="running" aria-label={t("split.running")}>
      {[...groups].map(([name, group]) => (
        <Item key={name} group={group} />
      ))}
    </ul>
  );
}

function Item({ group }: { group: Group }) {
  const [first] = group;
  const scale = scaleOf(first);
  const kind = scale ? "scale" : "twap";
  const untilMs = useLoaded(async () => (scale ? 0 : readEndMs(first)), [], REFRESH).value;
  const { ppm, text } = scale ? scaleProgress(group, scale) : twapProgress(first, untilMs);
  return (
    <li>
      <MarketCell market={first.listed} account={first.account} />
      <span>
        <SideCell side={first.side} /> {t(`orders.kind.${kind}`)}
      </span>
      <Share ppm={ppm} />
      <span class="muted">{text}</span>
      {trader.value && (
        <button
          type="button"
          disabled={group.every(({ change }) => change === "cancel")}
          onClick={() => cancelOrder(...group.map(({ key }) => key))}
        >
          {t(`split.cancel.${kind}`)}
        </button>
      )}
    </li>
  );
}

async function readEndMs({ account, number }: Order): Promise<number | undefined> {
  const { orders } = await api.get<ParentOrders>(`/v1/accounts/${account}/parent-orders`);
  return orders.find(({ order }) => order === number)?.until_ms;
}

function twapProgress({ listed, filled, size, traded }: InMarket<Order>, untilMs?: number) {
  const { grid } = listed;
  const parts = [
    t("split.twap.progress", { filled: sizeText(grid, filled), size: sizeText(grid, size) }),
    traded?.lots &&
      t("split.twap.average", { price: priceText(grid, averagePrice(listed, traded)) }),
    untilMs && t("split.twap.until", { time: moment(untilMs) }),
  ];
  return { ppm: ppmOf(filled, size), text: parts.filter(Boolean).join(", ") };
}

/** Only trades are progress. A replaced order is left out: its replacement counts its fills. */
function scaleProgress(open: Group, { name, orders: count }: { name: string; orders: number }) {
  const { grid } = open[0].listed;
  const parts = allOrders.value.filter(
    (one) => scaleOf(one)?.name === name && one.status !== "replaced",
  );
  const sum = (some: Order[], field: "size" | "filled") =>
    some.reduce((lots, one) => lots + one[field], 0);
  const [filled, left] = [sum(parts, "filled"), sum(open, "size") - sum(open, "filled")];
  const sizes = { size: sizeText(grid, left), filled: sizeText(grid, filled) };
  return {
    ppm: ppmOf(filled, sum(parts, "size")),
    text: t("split.scale.progress", { open: open.length, count, ...sizes }),
  };
}
