// What has happened to the wallet, the newest first.

import type { Amount, Movement } from "@outcry/protocol/notes";
import { useSignal } from "@preact/signals";
import { moment, toneOf } from "../ui/format.ts";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Written } from "../ui/Written.tsx";
import { t } from "./texts.ts";
import { amountsText, amountText } from "./wording.ts";

const PAGE_ROWS = 20;

const COLUMNS: Column<Movement>[] = [
  { title: t("notes.history.what"), cell: ({ kind }) => t(`notes.${kind}`) },
  { title: t("notes.history.time"), cell: ({ timeMs }) => moment(timeMs) },
  { title: t("notes.history.entry"), cell: ({ entry }) => entry },
  { title: t("notes.history.change"), kind: "number", cell: ({ changes }) => changes.map(change) },
  { title: t("notes.history.fees"), kind: "number", cell: ({ fees }) => fees && amountsText(fees) },
  { title: t("notes.history.details"), cell: details },
];

export function History({ history }: { history: Movement[] }) {
  const count = useSignal(PAGE_ROWS);
  return (
    <Card title={t("notes.history")} columns={3}>
      <div class="notes-history">
        <Table
          label={t("notes.history")}
          columns={COLUMNS}
          rows={history.slice(-count.value).reverse()}
          keyOf={({ entry, kind, position }) => `${entry} ${kind} ${position}`}
          empty={t("notes.history.none")}
          stacks
        />
      </div>
      {history.length > count.value && (
        <button type="button" onClick={() => (count.value += PAGE_ROWS)}>
          {t("notes.history.more")}
        </button>
      )}
    </Card>
  );
}

function change(amount: Amount) {
  return (
    <div key={amount.token} class={toneOf(amount.units)}>
      {amount.units > 0n && "+"}
      {amountText(amount)}
    </div>
  );
}

function details({ party, memo, position }: Movement) {
  return (
    <>
      {position && `${t("notes.position")} ${position}`}
      {party && <div class="muted" title={party}>{`${party.slice(0, 16)}…${party.slice(-8)}`}</div>}
      {memo && <Written text={memo} />}
    </>
  );
}
