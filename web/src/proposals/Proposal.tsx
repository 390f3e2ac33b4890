// One proposal: its state, its changes, and what its proposer says about them.

import type { ParameterChangeView, ProposalView } from "@outcry/protocol";
import type { ComponentChildren } from "preact";
import { network } from "../app/connection.ts";
import { Link } from "../network/links.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Written } from "../ui/Written.tsx";
import { ParameterName } from "./Parameters.tsx";
import { t } from "./texts.ts";
import { stateText, valueText } from "./wording.ts";

const COLUMNS: Column<ParameterChangeView>[] = [
  { title: t("proposals.parameter"), cell: ({ parameter }) => <ParameterName {...parameter} /> },
  {
    title: t("proposals.inForce"),
    kind: "number",
    cell: ({ parameter }) => valueText(parameter.value, parameter, network.tokens),
  },
  {
    title: t("proposals.proposed"),
    kind: "number",
    cell: ({ parameter, value }) => <strong>{valueText(value, parameter, network.tokens)}</strong>,
  },
];

interface Props {
  proposal: ProposalView;
  /** A link that stands beside the title. */
  children: ComponentChildren;
}

export function Proposal({ proposal, children }: Props) {
  const { number, state, changes, proposer, text } = proposal;
  return (
    <Card title={t("proposals.title", { number })} beside={children} columns={3}>
      <p class={state === "scheduled" ? "warning" : ""}>
        <Written text={stateText(proposal)} />
      </p>
      <Table
        label={t("proposals.changes", { number })}
        columns={COLUMNS}
        rows={changes}
        keyOf={({ parameter }) => `${parameter.name} ${parameter.subject}`}
        empty={null}
        stacks
      />
      <figure class="proposal-text">
        <figcaption class="muted">
          {t("proposals.proposer")} <Link to="account" id={proposer} />
        </figcaption>
        <Written text={text} />
      </figure>
    </Card>
  );
}
