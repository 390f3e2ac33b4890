// One outcome market: its question and rules, its ticket and book, its trades, and its room.

import {
  nullIfAbsent,
  type OutcomeOrderView,
  type OutcomePositionView,
  type OutcomeTradeView,
  type OutcomeView,
  queries,
} from "@outcry/protocol";
import type { ComponentChildren } from "preact";
import { Problem } from "../account/attempt.tsx";
import { api } from "../app/connection.ts";
import { linkTo } from "../app/route.ts";
import { Discussion } from "../chat/PublicRoom.tsx";
import { Address } from "../ui/Address.tsx";
import { moment, span } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Facts, Figures } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Written } from "../ui/Written.tsx";
import { type Terms, ticksOf } from "./contracts.ts";
import { Paged } from "./controls.tsx";
import { REFRESH } from "./sending.ts";
import { Trading } from "./Trading.tsx";
import { hasText, t } from "./texts.ts";
import { countText, priceText, stateText, sumText } from "./wording.ts";

interface Props {
  /** As the address has it. */
  outcome: string;
  terms: Terms;
  positions: OutcomePositionView[];
  orders: OutcomeOrderView[];
  /** Shown below the ticket. */
  children: ComponentChildren;
}

export function Market({ outcome, terms, positions, orders, children }: Props) {
  const loading = useLoaded(() => readMarket(outcome).catch(nullIfAbsent), [], REFRESH);
  const show = (found: typeof loading.value) => {
    if (!found) return <p class="card empty">{t("outcomes.unknown")}</p>;
    const { view, book } = found;
    const position = positions.find(({ market }) => market.outcome === view.outcome);
    const resting = orders.filter((order) => order.outcome === view.outcome);
    return (
      <>
        <h1>
          <Written text={view.question} />
        </h1>
        <Problem text={loading.error ? t("outcomes.stale") : ""} />
        <Summary {...view} />
        {book ? (
          <Trading view={view} book={book} terms={terms} position={position} orders={resting} />
        ) : (
          <Result view={view} terms={terms} />
        )}
        <Rules view={view} terms={terms} />
        {children}
        <Trades {...view} />
        <Card title={t("app.tab.chat")} columns={2}>
          {view.state === "paid" ? (
            <p class="empty">{t("outcomes.room.ended")}</p>
          ) : (
            <div class="outcome-room">
              <Discussion name={view.room} />
            </div>
          )}
        </Card>
      </>
    );
  };
  return (
    <>
      <p>
        <a href={linkTo("outcomes")}>{t("outcomes.all")}</a>
      </p>
      <Loaded from={loading}>{show}</Loaded>
    </>
  );
}

async function readMarket(outcome: string) {
  if (!/^\d{1,15}$/.test(outcome)) return null;
  const view = await queries.outcomes.outcome(api, { outcome });
  return {
    view,
    book: view.state === "open" ? await queries.outcomes.book(api, { outcome }) : null,
  };
}

function Summary(view: OutcomeView) {
  const { outcome, last, volume, interest, shared_interest, cap } = view;
  const figures = [
    {
      name: t("outcomes.state"),
      value: stateText(view),
      note: t("outcomes.numbered", { outcome }),
    },
    {
      name: t("outcomes.last"),
      value: priceText(last),
      note: last && t("outcomes.last.no", { price: priceText(ticksOf("no", last)) }),
    },
    { name: t("outcomes.volume"), value: countText(volume), note: t("outcomes.volume.unit") },
    {
      name: t("outcomes.interest"),
      value: countText(interest),
      note:
        view.state === "open" &&
        t("outcomes.cap", { used: countText(shared_interest), cap: countText(cap) }),
    },
  ];
  return <Figures figures={figures} />;
}

function Result({ view: { state, result, feed }, terms }: { view: OutcomeView; terms: Terms }) {
  const payout = BigInt(terms.contract_units) / (result === "void" ? 2n : 1n);
  const values = {
    value: feed.value_text,
    sum: sumText(payout, terms.token),
    time: moment(Number(feed.next_ms)),
  };
  const keys = [
    `outcomes.void.${feed.reason}`,
    `outcomes.result.${result}`,
    `outcomes.next.${state}`,
  ];
  return (
    <Card title={t("outcomes.result")} columns={2}>
      {keys.filter(hasText).map((key) => (
        <p key={key}>
          <Written text={t(key, values)} />
        </p>
      ))}
    </Card>
  );
}

function Rules({ view: { feed, opener }, terms }: { view: OutcomeView; terms: Terms }) {
  const details = Object.entries(feed.arguments).map(([name, value]) => `${name}: ${value}`);
  const source = feed.index ? (
    <a href={linkTo("trade", feed.index)}>{t("outcomes.source.index", { market: feed.index })}</a>
  ) : (
    <Written text={[feed.kind, ...details].join("\n")} />
  );
  const facts = [
    { name: t("outcomes.feed"), value: <Written text={`${feed.feed}. ${feed.title}`} /> },
    { name: t("outcomes.source"), value: source },
    { name: t("outcomes.closes"), value: moment(Number(feed.closes_ms)) },
    {
      name: t(feed.index ? "outcomes.averaged" : "outcomes.at"),
      value: moment(Number(feed.at_ms)),
    },
    {
      name: t("outcomes.deadline"),
      value: feed.state === "pending" && moment(Number(feed.next_ms)),
    },
    { name: t("outcomes.extensions"), value: feed.extensions },
    { name: t("outcomes.opener"), value: <Address hex={opener} /> },
  ];
  return (
    <Card title={t("outcomes.rules")}>
      <Facts facts={facts.filter(({ value }) => value)} />
      <p class="report-note">
        {t(feed.index ? "outcomes.rules.index" : "outcomes.rules.feed")}{" "}
        {feed.choices.length === 0 && t("outcomes.rules.tie")}{" "}
        {t("outcomes.rules.delay", { time: span(Number(terms.delay_ms)) })}
      </p>
    </Card>
  );
}

function Trades({ outcome }: OutcomeView) {
  const columns: Column<OutcomeTradeView>[] = [
    { title: t("outcomes.time"), cell: ({ time_ms }) => moment(Number(time_ms)) },
    {
      title: t("outcomes.price.yes"),
      kind: "number",
      cell: ({ side, price }) => (
        <span class={side === "buy" ? "up" : "down"}>
          <span class="unseen">{t(`app.${side}`)} </span>
          {priceText(price)}
        </span>
      ),
    },
    { title: t("outcomes.size"), kind: "number", cell: ({ size }) => countText(size) },
  ];
  return (
    <Card title={t("app.tab.trades")}>
      <Paged
        read={async (page) => (await queries.outcomes.trades(api, { outcome, ...page })).trades}
        cursorOf={({ position }) => position}
      >
        {(rows) => (
          <Table
            label={t("app.tab.trades")}
            columns={columns}
            rows={rows}
            keyOf={({ position }) => position}
            empty={t("outcomes.trades.none")}
          />
        )}
      </Paged>
    </Card>
  );
}
