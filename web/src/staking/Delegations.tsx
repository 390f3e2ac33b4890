// What the account has delegated, what is unbonding, and the rewards that are not paid yet.

import type { DelegationView } from "@outcry/protocol";
import { address } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { NOTHING } from "../market/figures.ts";
import { Address } from "../ui/Address.tsx";
import { moment } from "../ui/format.ts";
import { Loaded, type Loading } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { type Intent, StakeButton } from "./StakeDialog.tsx";
import { sumText, type Terms } from "./terms.ts";
import { t } from "./texts.ts";
import { ValidatorName } from "./ValidatorName.tsx";

interface Props {
  from: Loading<DelegationView[]>;
  terms: Terms;
  onChoose: (intent: Intent) => void;
}

export function Delegations({ from, terms, onChoose }: Props) {
  const least = sumText(terms.delegationMin, terms.token);
  return (
    <Card title={t("staking.own")} columns={3}>
      <Loaded from={from}>
        {(rows) => (
          <Table
            label={t("staking.own")}
            columns={columnsOf(terms, onChoose)}
            rows={rows}
            keyOf={(row) => rows.indexOf(row)}
            empty={t(address.value ? "staking.own.none" : "staking.own.connect", { least })}
            stacks
          />
        )}
      </Loaded>
    </Card>
  );
}

function columnsOf({ token }: Terms, onChoose: Props["onChoose"]): Column<DelegationView>[] {
  const delegated = ({ units, waiting }: DelegationView) => (
    <Sum
      text={sumText(units, token)}
      note={waiting ? t("staking.waiting", { sum: sumText(waiting, token) }) : ""}
    />
  );
  const unbonding = (row: DelegationView) =>
    row.unbonding.map(({ units, epoch, time_ms }, at) => {
      const note = time_ms
        ? t("staking.free.time", { epoch, time: moment(time_ms) })
        : t("staking.free.epoch", { epoch });
      return <Sum key={at} text={sumText(units, token)} note={note} />;
    });
  const rewards = (row: DelegationView) =>
    row.rewards.map(({ token: id, units }) => {
      const paid = network.token(Number(id));
      return paid && <Sum key={id} text={sumText(units, paid)} />;
    });
  return [
    {
      title: t("staking.validator"),
      cell: ({ validator, operator }) =>
        validator ? <ValidatorName validator={validator} /> : <Address hex={operator} />,
    },
    { title: t("staking.delegated"), kind: "number", cell: delegated },
    { title: t("staking.unbonding"), kind: "number", cell: (row) => orNothing(unbonding(row)) },
    { title: t("staking.rewards"), kind: "number", cell: (row) => orNothing(rewards(row)) },
    {
      title: t("staking.actions"),
      kind: "buttons",
      cell: ({ validator, units }) =>
        validator &&
        Boolean(units) && <StakeButton change="unbond" validator={validator} onChoose={onChoose} />,
    },
  ];
}

function Sum({ text, note }: { text: string; note?: string }) {
  return (
    <div>
      {text} {note && <p class="muted staking-note">{note}</p>}
    </div>
  );
}

function orNothing<T>(lines: T[]): T[] | string {
  return lines.length > 0 ? lines : NOTHING;
}
