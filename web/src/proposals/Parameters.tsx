// All parameters that proposals can change, with their values and bounds.

import { type ParameterView, queries } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { Field } from "../ui/Field.tsx";
import { capitalised } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { tamed } from "../ui/Written.tsx";
import { t } from "./texts.ts";
import { valueText } from "./wording.ts";

const REFRESH = { everyMs: 30_000 };
const ROWS_MAX = 100; // the others are found by a search

const COLUMNS: Column<ParameterView>[] = [
  { title: t("proposals.parameter"), cell: (one) => <ParameterName {...one} /> },
  columnOf(t("proposals.inForce"), "value"),
  columnOf(t("proposals.minimum"), "minimum"),
  columnOf(t("proposals.maximum"), "maximum"),
];

export function Parameters() {
  return (
    <Card title={t("proposals.parameters")} columns={3}>
      <Loaded from={useLoaded(() => queries.governance.parameters(api), [], REFRESH)}>
        {({ parameters }) => <Matches parameters={parameters} />}
      </Loaded>
    </Card>
  );
}

function Matches({ parameters }: { parameters: ParameterView[] }) {
  const search = useSignal("");
  const words = search.value.toLowerCase().split(" ");
  const found = parameters.filter(({ name, subject, meaning }) =>
    words.every((word) => `${name} ${subject} ${meaning}`.toLowerCase().includes(word)),
  );
  return (
    <>
      <Field
        label={t("proposals.search")}
        value={search.value}
        onValue={(typed) => (search.value = typed)}
        inputMode="search"
      />
      <Table
        label={t("proposals.parameters")}
        columns={COLUMNS}
        rows={found.slice(0, ROWS_MAX)}
        keyOf={({ name, subject }) => `${name} ${subject}`}
        empty={t("proposals.search.none")}
        stacks
      />
      {found.length > ROWS_MAX && (
        <p class="report-note">{t("proposals.search.more", { count: found.length - ROWS_MAX })}</p>
      )}
    </>
  );
}

export function ParameterName({ name, subject, meaning }: ParameterView) {
  return (
    <>
      <code>{tamed(name)}</code> <strong>{tamed(subject)}</strong>
      <p class="report-note">{capitalised(tamed(meaning))}</p>
    </>
  );
}

function columnOf(title: string, field: "value" | "minimum" | "maximum"): Column<ParameterView> {
  return { title, kind: "number", cell: (one) => valueText(one[field], one, network.tokens) };
}
