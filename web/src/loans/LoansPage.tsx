// Loans against private positions: what is public of them, and what a viewing key sees.

import { isRefused, type LoansView, type PledgeView, type Token } from "@outcry/protocol";
import { quoteIn } from "@outcry/protocol/cover";
import { api, network } from "../app/connection.ts";
import { NOTHING } from "../market/figures.ts";
import { money } from "../orders/wording.ts";
import { percent } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts, Figures } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Bids } from "./Bids.tsx";
import { Planner } from "./Planner.tsx";
import { Positions } from "./Positions.tsx";
import { Rounds } from "./Rounds.tsx";
import { earnedPpm, exactly, priceUnits, reserveUnits, type Terms } from "./terms.ts";
import { t } from "./texts.ts";
import "./loans.css";

const REFRESH_MS = 2_000;
const NO_LOANS = ["E133", "E120"]; // by its genesis; no open pool

export function LoansPage() {
  const terms = useLoaded(readTerms, [], { everyMs: REFRESH_MS });
  const isStale = terms.value !== undefined && terms.error !== undefined;
  return (
    <div class={isStale ? "report stale" : "report"}>
      <div class="report-head">
        <h1>{t("loans.title")}</h1>
        <p class="warning" aria-live="polite">
          {isStale && t("loans.stale")}
        </p>
      </div>
      <Loaded from={terms}>
        {(found) =>
          found ? <Report terms={found} /> : <p class="card empty">{t("loans.none")}</p>
        }
      </Loaded>
    </div>
  );
}

function Report({ terms }: { terms: Terms }) {
  return (
    <>
      <Overview terms={terms} />
      <Pledges terms={terms} />
      <Lenders terms={terms} />
      <Positions terms={terms} />
      <Planner terms={terms} />
      <Rounds terms={terms} />
      <Bids terms={terms} />
    </>
  );
}

function Overview({ terms: { view, lent } }: { terms: Terms }) {
  const { value, debts, lent_ppm, rate_ppm } = view.lenders;
  const figures = [
    {
      name: t("loans.together"),
      value: money(value, lent),
      note: t(BigInt(value) ? "loans.together.note" : "loans.together.none"),
    },
    {
      name: t("loans.lentOut"),
      value: money(debts, lent),
      note: t("loans.lentOut.note", { part: percent(lent_ppm, 1) }),
    },
    { name: t("loans.borrowersPay"), value: percent(rate_ppm), note: t("loans.borrowersPay.note") },
    {
      name: t("loans.lendersEarn"),
      value: percent(earnedPpm(view)),
      note: t("loans.lendersEarn.note"),
    },
  ];
  return <Figures figures={figures} />;
}

function Lenders({ terms: { view, lent } }: { terms: Terms }) {
  const facts = [
    { name: t("loans.free"), value: money(view.lenders.cash, lent) },
    { name: t("loans.claim"), value: money(view.lenders.claim, lent) },
    { name: t("loans.reserve"), value: money(reserveUnits(view), lent) },
  ];
  return (
    <Card title={t("loans.lenders")}>
      <Facts facts={facts} />
      {view.is_selling && <p class="warning">{t("loans.selling")}</p>}
      <p class="report-note">{t("loans.lenders.about")}</p>
    </Card>
  );
}

function Pledges({ terms: { view, lent, pledged } }: { terms: Terms }) {
  const rows = view.pledges.map((asset, slot) => ({ ...asset, of: pledged[slot] as Token }));
  const columns: Column<PledgeView & { of: Token }>[] = [
    { title: t("loans.token"), cell: ({ of }) => of.symbol },
    {
      title: t("loans.price"),
      kind: "number",
      cell: ({ price, of }) => (BigInt(price) ? money(priceUnits(price, of), lent) : NOTHING),
    },
    {
      title: t("loans.state"),
      cell: ({ is_good }) => (
        <span class={is_good ? "up" : "warning"}>
          {t(is_good ? "loans.state.good" : "loans.state.waits")}
        </span>
      ),
    },
    {
      title: t("loans.onSale"),
      kind: "number",
      cell: ({ on_sale, of }) => (BigInt(on_sale) ? exactly(on_sale, of) : NOTHING),
    },
    {
      title: t("loans.downTo"),
      kind: "number",
      cell: ({ on_sale, discount_ppm }) =>
        BigInt(on_sale) ? t("loans.off", { discount: percent(discount_ppm, 1) }) : NOTHING,
    },
    { title: t("loans.pledges.bids"), kind: "number", cell: ({ bids }) => money(bids, lent) },
  ];
  return (
    <Card title={t("loans.pledges")} columns={2}>
      <Table
        label={t("loans.pledges")}
        columns={columns}
        rows={rows}
        keyOf={({ token }) => token}
        empty={t("loans.none")}
        stacks
      />
      <p class="report-note">{t("loans.pledges.about")}</p>
    </Card>
  );
}

/** null in a network without loans. */
export async function readTerms(): Promise<Terms | null> {
  const view = await api.get<LoansView>("/v1/loans").catch((error) => {
    if (isRefused(error, ...NO_LOANS)) return null;
    throw error;
  });
  if (!view) return null;
  const tokenOf = ({ token }: { token: number }) => {
    const known = network.token(token);
    if (!known) throw new Error(t("loans.unknownToken"));
    return known;
  };
  const isGood = view.pledges.every(({ is_good }) => is_good);
  return {
    view,
    lent: tokenOf(view),
    pledged: view.pledges.map(tokenOf),
    quote: quoteIn(view),
    isGood,
  };
}
