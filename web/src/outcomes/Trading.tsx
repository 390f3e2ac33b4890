// The ticket of an open market, and its book in the prices of the ticket's answer.

import {
  CONTRACT_TICKS,
  ORDER_CONTRACTS_MAX,
  type OutcomeAnswer,
  type OutcomeBookView,
  type OutcomeOrder,
  type OutcomeOrderView,
  type OutcomePositionView,
  type OutcomeView,
  placeOutcome,
  type Side,
  type TermSheet,
} from "@outcry/protocol";
import { useState } from "preact/hooks";
import { Available } from "../available/Available.tsx";
import { NOTHING } from "../market/figures.ts";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { Card, Facts } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import {
  ANSWERS,
  bestOffer,
  bookOf,
  countIn,
  type Level,
  PRICE_PLACES,
  sumsOf,
  type Terms,
} from "./contracts.ts";
import { ActionForm } from "./controls.tsx";
import { t } from "./texts.ts";
import { countText, priceText, sumText } from "./wording.ts";

const SIDES = ["buy", "sell"] as const;
const LIFETIMES = ["gtc", "post_only", "ioc"] as const;

interface Draft {
  side: Side;
  answer: OutcomeAnswer;
  price: string;
  size: string;
  lifetime: (typeof LIFETIMES)[number];
}

interface Props {
  view: OutcomeView;
  book: OutcomeBookView;
  terms: Terms;
  position: OutcomePositionView | undefined;
  /** The account's, in this market. */
  orders: OutcomeOrderView[];
}

interface Editing {
  draft: Draft;
  change: (changes: Partial<Draft>) => void;
}

export function Trading(props: Props) {
  // The price is only set by the trader's own choices, so it cannot move just before a click.
  const atBest = (side: Side, answer: OutcomeAnswer) => {
    const best = bestOffer(side, answer, props.book, props.orders);
    return { side, answer, price: best ? priceText(best) : "" };
  };
  const [draft, setDraft] = useState<Draft>({ ...atBest("buy", "yes"), size: "", lifetime: "gtc" });
  const change: Editing["change"] = (changes) => setDraft((before) => ({ ...before, ...changes }));
  return (
    <>
      <Card title={t("outcomes.ticket")}>
        <Choice
          label={t("outcomes.side")}
          options={SIDES.map((value) => ({ value, label: t(`app.${value}`), tone: value }))}
          value={draft.side}
          onValue={(side) => change(atBest(side, draft.answer))}
        />
        <Choice
          label={t("outcomes.answer")}
          options={ANSWERS.map((value) => ({ value, label: t(`outcomes.${value}`) }))}
          value={draft.answer}
          onValue={(answer) => change(atBest(draft.side, answer))}
        />
        <Ticket {...props} draft={draft} change={change} />
      </Card>
      <Book book={props.book} draft={draft} change={change} />
    </>
  );
}

/** An order names its market by a number, and only a node says what that stands for. */
function sheetOf({ outcome, question, feed, target }: OutcomeView): TermSheet {
  const figures = {
    [t("outcomes.sheet.question")]: question,
    [t("outcomes.sheet.feed")]: `${feed.feed}`,
    [t("outcomes.sheet.target")]: `${target}`,
    [t("outcomes.sheet.closes")]: new Date(Number(feed.closes_ms)).toISOString(),
  };
  const title = t("outcomes.sheet", { outcome });
  return { symbol: `outcome:${outcome}`, title, figures, isFounding: false };
}

function Ticket({ view, terms, position, draft, change }: Props & Editing) {
  const [{ side, answer }, { token }] = [draft, terms];
  const price = countIn(draft.price, PRICE_PLACES, CONTRACT_TICKS - 1);
  const size = countIn(draft.size, 0, ORDER_CONTRACTS_MAX);
  const order = { ...draft, outcome: Number(view.outcome), price, size };
  const { value, fee } = sumsOf(order, terms);
  const free = position ? Number(position[answer]) - Number(position[`${answer}_offered`]) : 0;
  const isShort = side === "sell" && size > free;
  const room = Math.max(0, Number(view.cap) - Number(view.shared_interest));
  const sizeProblem = size
    ? isShort && t("outcomes.size.short")
    : t("outcomes.size.invalid", { most: countText(ORDER_CONTRACTS_MAX) });
  return (
    <ActionForm
      terms={terms}
      verb={t(`outcomes.${side}.${answer}`)}
      kind={side}
      action={price && size && !isShort && !view.halt ? placeOutcome(order) : null}
      cost={side === "buy" ? value + fee : 0n}
      sheet={sheetOf(view)}
      onDone={() => change({ size: "" })}
    >
      <Field
        label={t("outcomes.price")}
        unit={token.symbol}
        value={draft.price}
        onValue={(text) => change({ price: text })}
        problem={draft.price && !price && t("outcomes.price.invalid")}
      />
      <Field
        label={t("outcomes.size")}
        inputMode="numeric"
        placeholder="0"
        value={draft.size}
        onValue={(text) => change({ size: text })}
        problem={draft.size && sizeProblem}
      />
      <Choice
        label={t("orders.lifetime")}
        options={LIFETIMES.map((value) => ({ value, label: t(`orders.lifetime.${value}`) }))}
        value={draft.lifetime}
        onValue={(lifetime) => change({ lifetime })}
      />
      {side === "buy" ? (
        <Available token={token} />
      ) : (
        <Facts facts={[{ name: t("outcomes.free"), value: countText(free) }]} />
      )}
      <Sums order={order} terms={terms} />
      {view.halt && <p class="warning">{t("outcomes.halt", { reason: view.halt })}</p>}
      {side === "buy" && size > room && (
        <p class="warning">{t("outcomes.cap.near", { room: countText(room) })}</p>
      )}
      <p class="warning">
        {t("outcomes.half", { sum: sumText(BigInt(terms.contract_units) / 2n, token) })}
      </p>
    </ActionForm>
  );
}

function Sums({ order, terms }: { order: OutcomeOrder; terms: Terms }) {
  const { value, fee, payout } = sumsOf(order, terms);
  const fact = (name: string, units: bigint) => ({
    name,
    value: value ? sumText(units, terms.token) : NOTHING,
  });
  const totals =
    order.side === "buy"
      ? [fact(t("outcomes.cost"), value + fee), fact(t(`outcomes.payout.${order.answer}`), payout)]
      : [fact(t("outcomes.proceeds"), value - fee)];
  return <Facts facts={[fact(t("outcomes.fee.most"), fee), ...totals]} />;
}

function Book({ book, draft: { answer }, change }: Pick<Props, "book"> & Editing) {
  const levels = bookOf(answer, book);
  const columnsOf = (side: keyof typeof levels): Column<Level>[] => [
    {
      title: t(`outcomes.${side}`),
      cell: ({ price }) => (
        <button type="button" class="quiet" onClick={() => change({ price: priceText(price) })}>
          <span class={side === "bids" ? "up" : "down"}>{priceText(price)}</span>
        </button>
      ),
    },
    { title: t("outcomes.size"), kind: "number", cell: ({ size }) => countText(size) },
  ];
  return (
    <Card title={t(`outcomes.book.${answer}`)}>
      <div class="outcome-book">
        {(["bids", "asks"] as const).map((side) => (
          <Table
            key={side}
            label={t(`outcomes.${side}`)}
            columns={columnsOf(side)}
            rows={levels[side]}
            keyOf={({ price }) => price}
            empty={t(`outcomes.${side}.none`)}
          />
        ))}
      </div>
      <p class="report-note">{t("outcomes.book.about")}</p>
    </Card>
  );
}
