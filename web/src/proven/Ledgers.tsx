// What an owner has in each ledger, and what each guarantees.

import type { ProvenAccountView, Token } from "@outcry/protocol";
import { address, balances, trader } from "../account/session.ts";
import { askToMove } from "../available/MoveDialogs.tsx";
import { amount } from "../ui/format.ts";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { balanceOf } from "./accounts.ts";
import { Form } from "./controls.tsx";
import { saveExitFile } from "./exit.ts";
import { t } from "./texts.ts";

export function Ledgers({ tokens, accounts }: { tokens: Token[]; accounts: ProvenAccountView[] }) {
  const proven = (["free", "reserved", "final"] as const).map((part) =>
    column(t(`proven.balance.${part}`), (token) => balanceOf(accounts.at(-1), token)[part]),
  );
  const signed = (["free", "reserved"] as const).map((part) =>
    column(t(`proven.balance.${part}`), ({ id }) =>
      BigInt(balances.value.find(({ token }) => token === id)?.[part] ?? 0),
    ),
  );
  const ledger = (name: "proven" | "signed", figures: Column<Token>[]) => (
    <Card title={t(`proven.ledger.${name}`)}>
      <Table
        label={t(`proven.ledger.${name}`)}
        columns={[
          { title: t("account.token"), cell: ({ symbol }) => <b>{symbol}</b> },
          ...figures,
          moves(name),
        ]}
        rows={address.value ? tokens : []}
        keyOf={({ id }) => id}
        empty={t("account.balances.nobody")}
      />
      <p class="report-note">{t(`proven.ledger.${name}.about`)}</p>
      {name === "proven" && accounts.length > 1 && <p class="warning">{t("proven.older")}</p>}
    </Card>
  );
  return (
    <div class="proven-ledgers">
      {ledger("proven", proven)}
      {ledger("signed", signed)}
    </div>
  );
}

export function Guarantee() {
  const button = trader.value && <Form action={t("proven.exit.save")} onSubmit={saveExitFile} />;
  return (
    <Card title={t("proven.limits")} columns={3} beside={button}>
      <p>{t("proven.orders.about")}</p>
      <p>{t("proven.limits.orders")}</p>
      <p>{t("proven.limits.ceremony")}</p>
      <p>{t("proven.limits.exit")}</p>
    </Card>
  );
}

function moves(from: "proven" | "signed"): Column<Token> {
  const cell = ({ id }: Token) => (
    <button type="button" class="link" onClick={() => askToMove(from, id)}>
      {t("available.move")}
    </button>
  );
  return { title: t("orders.column.actions"), kind: "buttons", cell };
}

function column(title: string, unitsOf: (token: Token) => bigint): Column<Token> {
  return { title, kind: "number", cell: (token) => amount(unitsOf(token), token.decimals) };
}
