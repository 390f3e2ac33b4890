// What the tables of orders, fills and positions have in common.

import type { Market, Side } from "@outcry/protocol";
import { address, askToConnect } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { t } from "../app/texts.ts";
import { NOTHING } from "../market/figures.ts";
import { explorerLink } from "../network/links.tsx";
import { moment } from "../ui/format.ts";
import { Written } from "../ui/Written.tsx";
import { trouble } from "./following.ts";

export type InMarket<Row> = Row & { listed: Market };

/** Rows with their market; those of a market that this page does not know are left out. */
export function inMarkets<Row extends { market: string }>(rows: readonly Row[]): InMarket<Row>[] {
  return rows.flatMap((row) => {
    const listed = network.market(row.market);
    return listed ? [{ ...row, listed }] : [];
  });
}

export function MarketCell({ market, account }: { market: Market; account: string }) {
  return (
    <>
      <a class="market-link" href={linkTo("trade", market.symbol)}>
        {market.symbol}
      </a>{" "}
      {account !== address.value && <span class="badge">{t("orders.mode.isolated")}</span>}
    </>
  );
}

/** A time that leads to its envelope in the explorer, or else to its block, once it has one. */
export function TimeCell(props: { timeMs: number; height: number; envelope?: string }) {
  const { timeMs, height, envelope } = props;
  const text = timeMs ? moment(timeMs) : NOTHING;
  if (!envelope && !height) return <span class="muted">{text}</span>;
  const link = envelope ? explorerLink("envelope", envelope) : explorerLink("block", height);
  return (
    <a class="time-link muted" href={link} title={t("orders.explore")}>
      {text}
    </a>
  );
}

export function SideCell({ side }: { side: Side }) {
  return <span class={side === "buy" ? "up" : "down"}>{t(`orders.side.${side}`)}</span>;
}

/** A warning above the orders and the fills while they cannot be read. */
export function Outdated() {
  if (!trouble.value) return null;
  return (
    <p class="alarm" role="alert">
      <Written text={t("orders.table.outdated", { reason: trouble.value })} />
    </p>
  );
}

export function Nothing({ of }: { of: "orders" | "fills" | "positions" }) {
  if (address.value) return <>{t(`orders.none.${of}`)}</>;
  return (
    <>
      {t(`orders.nobody.${of}`)}
      <button type="button" onClick={askToConnect}>
        {t("orders.nobody.start")}
      </button>
    </>
  );
}
