// A viewing key's positions, and how near each is to its liquidation.

import { fallPpm, healthPercent, ONE, owedUnits, worth } from "@outcry/protocol/cover";
import type { OwnPosition } from "@outcry/protocol/loans";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { explain } from "../app/notices.ts";
import { NOTHING } from "../market/figures.ts";
import { money } from "../orders/wording.ts";
import { Command } from "../trust/Command.tsx";
import { Field } from "../ui/Field.tsx";
import { grouped, PPM, percent } from "../ui/format.ts";
import { Card, Facts } from "../ui/Report.tsx";
import { follow, forgetKey, isWalletOpen, type Progress, reader, sight, takeKey } from "./own.ts";
import {
  exactly,
  healthText,
  healthTone,
  priceUnits,
  type Terms,
  WARNING_HEALTH_PERCENT,
} from "./terms.ts";
import { t } from "./texts.ts";

const FALL_STEP_PPM = 1_000; // a fall is cut to this, so that it never looks safer than it is

export function Positions({ terms }: { terms: Terms }) {
  const own = reader.value;
  const [button, field] = [useRef<HTMLButtonElement>(null), useRef<HTMLInputElement>(null)];
  const before = useRef(own);
  useEffect(() => {
    if (before.current !== own) (own ? button : field).current?.focus(); // what had it is gone
    before.current = own;
    if (own) return follow(own);
  }, [own]);
  const forget = own && (
    <button type="button" ref={button} onClick={forgetKey}>
      {t("loans.key.forget")}
    </button>
  );
  return (
    <Card title={t("loans.own")} columns={2} beside={forget}>
      {own || isWalletOpen.value ? <Seen terms={terms} /> : <KeyForm field={field} />}
    </Card>
  );
}

function KeyForm({ field }: { field: { current: HTMLInputElement | null } }) {
  const text = useSignal("");
  const { problem, isBusy, run } = useAttempt();
  const submit = (event: Event) => {
    event.preventDefault();
    void run(() => takeKey(text.value));
  };
  return (
    <form class="stack" onSubmit={submit}>
      <p>{t("loans.key.about")}</p>
      <Command text="outcry private viewing-key" />
      <div class="loans-key">
        <Field
          label={t("loans.key")}
          inputMode="text"
          inputRef={field}
          value={text.value}
          problem={problem}
          onValue={(typed) => (text.value = typed)}
        />
        <button type="submit" class="primary" aria-busy={isBusy}>
          {t("loans.key.show")}
        </button>
      </div>
      <p class="report-note">{t("loans.key.privacy")}</p>
    </form>
  );
}

function Seen({ terms }: { terms: Terms }) {
  const { positions, entries, progress, error } = sight.value;
  const problem = error ? t("loans.own.failed", { reason: explain(error) }) : "";
  return (
    <>
      <Problem text={problem} />
      {!positions && !error && <Waiting progress={progress} />}
      {positions?.length === 0 && <p class="empty">{t("loans.own.none")}</p>}
      <div class={error ? "loans-positions stale" : "loans-positions"}>
        {positions?.map((own) => (
          <Position key={own.number} own={own} terms={terms} />
        ))}
      </div>
      {positions && (
        <p class="report-note">{t("loans.own.about", { count: grouped(String(entries)) })}</p>
      )}
    </>
  );
}

function Waiting({ progress }: { progress: Progress | undefined }) {
  const { stage = "signing", done = 0, total = 0 } = progress ?? {};
  const counts = { done: grouped(String(done)), total: grouped(String(total)) };
  const text = t(`loans.own.${stage}`, counts);
  return (
    <div class="empty">
      <p>{text}</p>
      <progress aria-label={text} {...(progress && { value: done, max: total })} />
    </div>
  );
}

function Position({ own, terms: { lent, pledged, quote } }: { own: OwnPosition; terms: Terms }) {
  const name = t("loans.position", { number: own.number });
  const [health, fall] = [healthPercent(own, quote), fallPpm(own, quote)];
  const held = pledged
    .map((token, slot) => ({
      token,
      units: own.pledges[slot] ?? 0n,
      price: quote.prices[slot] ?? 0n,
    }))
    .filter(({ units }) => units > 0n);
  const limits = held.map(({ token, price }) => {
    const fallen = (priceUnits(price, token) * BigInt(PPM - (fall ?? 0))) / BigInt(PPM);
    return { name: t("loans.limit", { token: token.symbol }), value: money(fallen, lent) };
  });
  const facts = [
    {
      name: t("loans.pledges"),
      value: held.map(({ token, units }) => exactly(units, token)).join(", ") || NOTHING,
    },
    { name: t("loans.worth"), value: money(worth(own.pledges, quote.prices) / ONE, lent) },
    { name: t("loans.debt"), value: money(owedUnits(own.debt, quote.index), lent) },
    {
      name: t("loans.health"),
      value: healthText(health),
      tone: healthTone(health),
    },
    {
      name: t("loans.fall"),
      value: fall === null ? NOTHING : percent(fall - (fall % FALL_STEP_PPM), 1),
    },
    ...(fall ? limits : []),
    { name: t("loans.liquidations"), value: own.liquidations },
  ];
  return (
    <section class="stack loans-position" aria-label={name}>
      <h3>{name}</h3>
      <Facts facts={facts} />
      {health !== null && health < WARNING_HEALTH_PERCENT && (
        <p class={healthTone(health)} role="alert">
          {t(health < 100 ? "loans.health.weak" : "loans.health.low")}
        </p>
      )}
      {own.isExposed && <p class="warning">{t("loans.exposed")}</p>}
    </section>
  );
}
