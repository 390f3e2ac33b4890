// All validators, a page at a time. The node searches and sorts them, as there can be thousands.

import { queries, type ValidatorStakes, type ValidatorStakeView } from "@outcry/protocol";
import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "../app/connection.ts";
import { scorePpm } from "../network/Score.tsx";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { amount, grouped, percent } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card, Share } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { type Intent, StakeButton } from "./StakeDialog.tsx";
import { REFRESH } from "./sending.ts";
import { isLeaving, type Terms } from "./terms.ts";
import { t } from "./texts.ts";
import { ValidatorName } from "./ValidatorName.tsx";

const PAGE_ROWS = 25;
const TYPING_MS = 250; // a search begins after so long a pause
const SEARCHABLE = /^[a-z0-9-]{0,42}$/i; // nothing else is part of a name or an address
const ORDERS = ["stake", "yield", "score", "commission", "name"] as const;
const ROLES = [null, "voter", "attester"] as const;

interface Selection {
  sort: (typeof ORDERS)[number];
  role: (typeof ROLES)[number];
  search: string;
  offset: number;
}

type Page = ValidatorStakes & { offset: number };

interface Props {
  terms: Terms;
  onChoose: (intent: Intent) => void;
}

export function ValidatorList(props: Props) {
  const [chosen, choose] = useState<Selection>({
    sort: "stake",
    role: null,
    search: "",
    offset: 0,
  });
  const select = (part: Partial<Selection>) => choose((old) => ({ ...old, offset: 0, ...part }));
  const loaded = useLoaded(() => readPage(chosen), Object.values(chosen), REFRESH);
  // The last page stays while the next one loads, so that its buttons keep the focus.
  const shown = useRef<Page | undefined>(undefined);
  if (loaded.value || loaded.error) shown.current = loaded.value;
  return (
    <Card title={t("staking.validators")} columns={3}>
      <Filters chosen={chosen} onSelect={select} />
      <Loaded from={{ ...loaded, value: shown.current }}>
        {(page) => (
          <>
            <Pager page={page} onOffset={(offset) => select({ offset })} />
            <Table
              label={t("staking.validators")}
              columns={columnsOf(props)}
              rows={page.validators}
              keyOf={({ operator }) => operator}
              empty={t("staking.search.advice")}
              stacks
            />
          </>
        )}
      </Loaded>
      <p class="report-note">
        {t("staking.validators.about", { token: props.terms.token.symbol })}
      </p>
    </Card>
  );
}

async function readPage({ search, ...rest }: Selection): Promise<Page> {
  if (!SEARCHABLE.test(search)) return { validators: [], total: 0, next: null, offset: 0 };
  const query = { ...rest, search: search || null, limit: PAGE_ROWS };
  return { ...(await queries.staking.stakes(api, query)), offset: rest.offset };
}

function Filters(props: { chosen: Selection; onSelect: (part: Partial<Selection>) => void }) {
  const { chosen, onSelect } = props;
  const [typed, setTyped] = useState("");
  useEffect(() => {
    if (typed.trim() === chosen.search) return;
    const timer = setTimeout(() => onSelect({ search: typed.trim() }), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed, chosen.search]);
  return (
    <div class="row staking-filters">
      <Field
        label={t("staking.search")}
        value={typed}
        onValue={setTyped}
        placeholder={t("staking.search.for")}
        inputMode="search"
      />
      <Choice
        label={t("staking.role")}
        options={ROLES.map((value) => ({ value, label: t(`staking.roles.${value ?? "all"}`) }))}
        value={chosen.role}
        onValue={(role) => onSelect({ role })}
      />
      <select
        aria-label={t("staking.sort")}
        value={chosen.sort}
        onChange={(event) => onSelect({ sort: event.currentTarget.value as Selection["sort"] })}
      >
        {ORDERS.map((order) => (
          <option key={order} value={order}>
            {t(`staking.sort.${order}`)}
          </option>
        ))}
      </select>
    </div>
  );
}

function Pager({ page, onOffset }: { page: Page; onOffset: (offset: number) => void }) {
  const { offset, next, validators } = page;
  const range = {
    first: grouped(`${offset + 1}`),
    last: grouped(`${offset + validators.length}`),
    total: grouped(`${page.total}`),
  };
  return (
    <div class="row spread">
      <span role="status" class="muted">
        {t(validators.length > 0 ? "staking.range" : "staking.search.none", range)}
      </span>
      {(offset > 0 || next !== null) && (
        <span class="row">
          <button type="button" disabled={!offset} onClick={() => onOffset(offset - PAGE_ROWS)}>
            {t("staking.previous")}
          </button>
          <button type="button" disabled={!next} onClick={() => onOffset(offset + PAGE_ROWS)}>
            {t("staking.next")}
          </button>
        </span>
      )}
    </div>
  );
}

function columnsOf({ terms: { token }, onChoose }: Props): Column<ValidatorStakeView>[] {
  return [
    { title: t("staking.validator"), cell: (one) => <ValidatorName validator={one} /> },
    {
      title: t("staking.role"),
      cell: ({ role, power_ppm }) =>
        role === "voter"
          ? t("staking.role.voter", { power: percent(Number(power_ppm), 1) })
          : t("staking.role.attester"),
    },
    {
      title: t("staking.stake", { token: token.symbol }),
      kind: "number",
      cell: ({ stake, delegated }) => amount(BigInt(stake) + BigInt(delegated), token.decimals, 0),
    },
    {
      title: t("staking.score"),
      kind: "number",
      cell: ({ score }) => <Share ppm={scorePpm(Number(score))} tone="up" />,
    },
    {
      title: t("staking.commission"),
      kind: "number",
      cell: ({ commission_ppm }) => percent(Number(commission_ppm)),
    },
    { title: t("staking.yield"), kind: "number", cell: (one) => percent(Number(one.yield_ppm)) },
    {
      title: t("staking.actions"),
      kind: "buttons",
      cell: (one) =>
        !isLeaving(one) && <StakeButton change="delegate" validator={one} onChoose={onChoose} />,
    },
  ];
}
