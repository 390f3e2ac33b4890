// Opening a market on a feed, or on the average of an index.

import {
  type Action,
  encoders,
  type FeedView,
  INDEX_TICKS_MAX,
  queries,
  type Status,
} from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { api, network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { Available } from "../available/Available.tsx";
import { Choice } from "../ui/Choice.tsx";
import { Dialog } from "../ui/Dialog.tsx";
import { Field } from "../ui/Field.tsx";
import { moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Facts } from "../ui/Report.tsx";
import { tamed } from "../ui/Written.tsx";
import { type Terms, thresholdIn } from "./contracts.ts";
import { ActionForm } from "./controls.tsx";
import { t } from "./texts.ts";
import { sumText } from "./wording.ts";

const FEEDS_MAX = 1_000; // older ones are not offered
const AHEAD_MS_MAX = 366 * 86_400_000; // a later average would be refused with E315
const SUBJECTS = ["feed", "index"] as const;

interface Props {
  terms: Terms;
  onClose: () => void;
}

export function OpenButton({ terms }: Pick<Props, "terms">) {
  const isOpen = useSignal(false);
  return (
    <>
      <button type="button" aria-haspopup="dialog" onClick={() => (isOpen.value = true)}>
        {t("outcomes.open")}
      </button>
      {isOpen.value && <Opening terms={terms} onClose={() => (isOpen.value = false)} />}
    </>
  );
}

function Opening(props: Props) {
  const subject = useSignal<(typeof SUBJECTS)[number]>("feed");
  const isFeed = subject.value === "feed";
  return (
    <Dialog title={t("outcomes.open")} onClose={props.onClose}>
      <Choice
        label={t("outcomes.source")}
        options={SUBJECTS.map((value) => ({ value, label: t(`outcomes.open.${value}`) }))}
        value={subject.value}
        onValue={(chosen) => (subject.value = chosen)}
      />
      <Loaded from={useLoaded(readFeeds, [])}>
        {({ feeds, nowMs }) =>
          isFeed ? <OnFeed {...props} feeds={feeds} /> : <OnIndex {...props} nowMs={nowMs} />
        }
      </Loaded>
    </Dialog>
  );
}

/** The network's time, and the feeds on which trading has not closed by then. */
async function readFeeds() {
  const [{ time_ms: nowMs }, { feeds }] = await Promise.all([
    api.get<Status>("/v1/status"),
    queries.feeds.feeds(api, { state: "pending", averages: "false", limit: FEEDS_MAX }),
  ]);
  return { nowMs, feeds: feeds.filter(({ closes_ms }) => Number(closes_ms) > nowMs) };
}

function OnFeed({ feeds, ...props }: Props & { feeds: FeedView[] }) {
  const [chosen, choice, text] = [useSignal(0), useSignal(0), useSignal("")];
  const feed = feeds[chosen.value];
  if (!feed) return <p class="empty">{t("outcomes.open.noFeed")}</p>;
  const target = feed.choices.length > 0 ? choice.value : thresholdIn(text.value, feed.step);
  const fee = BigInt(props.terms.opening_fee_units);
  const chooseFeed = (at: number) => {
    chosen.value = at;
    choice.value = 0;
  };
  return (
    <OpeningForm
      {...props}
      action={target === null ? null : encoders.openOutcome(BigInt(feed.feed), target, fee)}
      closesMs={Number(feed.closes_ms)}
    >
      <Select
        label={t("outcomes.feed")}
        options={feeds.map((one) => `${one.feed}. ${one.title}`)}
        value={chosen.value}
        onValue={chooseFeed}
      />
      {feed.choices.length > 0 ? (
        <Select
          label={t("outcomes.open.choice")}
          options={feed.choices}
          value={choice.value}
          onValue={(at) => (choice.value = at)}
        />
      ) : (
        <Field
          label={t("outcomes.open.above")}
          inputMode="text" // a phone's keys for decimals have no minus
          suffix={<span class="muted">{tamed(feed.unit)}</span>}
          value={text.value}
          onValue={(typed) => (text.value = typed)}
          problem={text.value && target === null && t("outcomes.open.step", { step: feed.step })}
        />
      )}
    </OpeningForm>
  );
}

function OnIndex({ nowMs, ...props }: Props & { nowMs: number }) {
  const [chosen, text, time] = [useSignal(0), useSignal(""), useSignal("")];
  const markets = network.markets.filter(({ kind }) => kind === "perpetual");
  const market = markets[chosen.value];
  if (!market) return <p class="empty">{t("outcomes.open.noIndex")}</p>;
  const [windowMs, fee] = [Number(props.terms.window_ms), BigInt(props.terms.opening_fee_units)];
  const atMs = Math.ceil(Date.parse(time.value) / windowMs) * windowMs;
  const isInRange = atMs - windowMs > nowMs && atMs <= nowMs + AHEAD_MS_MAX;
  const reading = market.grid.ticks(text.value);
  const target = reading.kind === "exact" && reading.value <= INDEX_TICKS_MAX ? reading.value : 0;
  return (
    <OpeningForm
      {...props}
      action={target && isInRange ? encoders.openIndexOutcome(market.id, atMs, target, fee) : null}
      closesMs={isInRange ? atMs - windowMs : 0}
    >
      <Select
        label={t("outcomes.index")}
        options={markets.map(({ symbol }) => symbol)}
        value={chosen.value}
        onValue={(at) => (chosen.value = at)}
      />
      <Field
        label={t("outcomes.open.above")}
        unit={market.quote.symbol}
        value={text.value}
        onValue={(typed) => (text.value = typed)}
        problem={
          text.value &&
          !target &&
          t("outcomes.open.price", {
            step: market.grid.priceStep,
            most: market.grid.price(INDEX_TICKS_MAX),
          })
        }
      />
      <label class="field-box">
        <span class="muted">{t("outcomes.open.time")}</span>
        <input
          type="datetime-local"
          onInput={(event) => (time.value = event.currentTarget.value)}
        />
      </label>
      <p class={time.value && !isInRange ? "problem" : "report-note"} aria-live="polite">
        {isInRange
          ? t("outcomes.open.window", { from: moment(atMs - windowMs), to: moment(atMs) })
          : t("outcomes.open.range", { time: moment(nowMs + windowMs) })}
      </p>
    </OpeningForm>
  );
}

interface FormProps extends Props {
  action: Action | null;
  /** 0 while it is unknown. */
  closesMs: number;
  children: ComponentChildren;
}

function OpeningForm({ terms, action, closesMs, onClose, children }: FormProps) {
  const { token, bond_units, opening_fee_units } = terms;
  const facts = [
    { name: t("outcomes.closes"), value: closesMs && moment(closesMs) },
    { name: t("outcomes.fee"), value: sumText(opening_fee_units, token) },
    { name: t("outcomes.bond"), value: sumText(bond_units, token) },
  ];
  const finish = () => {
    notify(t("outcomes.open.done"));
    onClose();
  };
  return (
    <ActionForm
      terms={terms}
      verb={t("outcomes.open.send")}
      kind="primary"
      action={action}
      cost={BigInt(bond_units) + BigInt(opening_fee_units)}
      onDone={finish}
    >
      {children}
      <Available token={token} />
      <Facts facts={facts.filter(({ value }) => value)} />
      <p class="report-note">{t("outcomes.open.about")}</p>
    </ActionForm>
  );
}

interface SelectProps {
  label: string;
  options: string[];
  /** A position among the options. */
  value: number;
  onValue: (value: number) => void;
}

function Select({ label, options, value, onValue }: SelectProps) {
  const id = useId();
  return (
    <div class="field-box">
      <label for={id}>{label}</label>
      <select
        id={id}
        value={value}
        onChange={(event) => onValue(event.currentTarget.selectedIndex)}
      >
        {options.map((option, at) => (
          <option key={option} value={at}>
            {tamed(option)}
          </option>
        ))}
      </select>
    </div>
  );
}
