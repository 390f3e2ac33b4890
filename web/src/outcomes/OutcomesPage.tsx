// The list of outcome markets, and the account's part in them. #/outcomes/7 shows one market.

import { isRefused, marginToken, nullIfAbsent, type OutcomeView, queries } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { address, onAccount } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { place } from "../app/place.ts";
import { Requirement } from "../claims/Claims.tsx";
import { Choice } from "../ui/Choice.tsx";
import { moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { Account, MARKET_COLUMN, useAccount } from "./Account.tsx";
import { type Terms, ticksOf } from "./contracts.ts";
import { Paged } from "./controls.tsx";
import { Market } from "./Market.tsx";
import { OpenButton } from "./Opening.tsx";
import { announce, REFRESH } from "./sending.ts";
import { t } from "./texts.ts";
import { countText, priceText, stateText, sumText } from "./wording.ts";
import "./outcomes.css";

const NO_OUTCOMES = "E382";
const FILTERS = [null, "open", "paid"] as const;
const COLUMNS: Column<OutcomeView>[] = [
  MARKET_COLUMN,
  { title: t("outcomes.buy.yes"), kind: "number", cell: ({ ask }) => priceText(ask) },
  {
    title: t("outcomes.buy.no"),
    kind: "number",
    cell: ({ bid }) => priceText(bid && ticksOf("no", bid)),
  },
  { title: t("outcomes.volume"), kind: "number", cell: ({ volume }) => countText(volume) },
  { title: t("outcomes.closes"), cell: ({ feed }) => moment(Number(feed.closes_ms)) },
  { title: t("outcomes.state"), cell: stateText },
];

export function OutcomesPage() {
  return (
    <div class="report outcomes">
      {!place.value.parts[0] && <h1>{t("outcomes.title")}</h1>}
      <Loaded from={useLoaded(readTerms, [], REFRESH)}>
        {(terms) =>
          terms ? (
            <Outcomes key={address.value} terms={terms} />
          ) : (
            <p class="card empty">{t("outcomes.absent")}</p>
          )
        }
      </Loaded>
    </div>
  );
}

/** Null if the network lacks the feature, or the node its routes. */
/** An order names neither the token nor its units, so these come from the genesis. */
function readTerms(): Promise<Terms | null> {
  const token = marginToken(network.tokens);
  return queries.outcomes.terms(api).then(
    (view) => (token ? { ...view, token, contract_units: 10 ** token.decimals } : null),
    (error) => (isRefused(error, NO_OUTCOMES) ? null : nullIfAbsent(error)),
  );
}

function Outcomes({ terms }: { terms: Terms }) {
  const [outcome] = place.value.parts;
  const own = useAccount();
  const account = <Account from={own} terms={terms} />;
  useEffect(() => onAccount(announce), []);
  return (
    <>
      {!terms.is_on && <p class="card warning">{t("outcomes.off")}</p>}
      {terms.is_on && terms.requirement && <Requirement of={terms.requirement} class="card" />}
      {outcome ? (
        <Market
          key={outcome}
          outcome={outcome}
          terms={terms}
          positions={own.value?.positions ?? []}
          orders={own.value?.orders ?? []}
        >
          {account}
        </Market>
      ) : (
        <>
          <p class="muted">
            {t("outcomes.about", { sum: sumText(terms.contract_units, terms.token) })}
          </p>
          <Markets terms={terms} />
          {account}
        </>
      )}
    </>
  );
}

function Markets({ terms }: { terms: Terms }) {
  const state = useSignal<(typeof FILTERS)[number]>(null);
  const controls = (
    <div class="row">
      <Choice
        label={t("outcomes.state")}
        options={FILTERS.map((value) => ({
          value,
          label: t(`outcomes.state.${value ?? "current"}`),
        }))}
        value={state.value}
        onValue={(chosen) => (state.value = chosen)}
      />
      {terms.is_on && <OpenButton terms={terms} />}
    </div>
  );
  return (
    <Card title={t("outcomes.markets")} columns={3} beside={controls}>
      <Paged
        key={state.value}
        read={async (page) =>
          (await queries.outcomes.outcomes(api, { ...page, state: state.value })).outcomes
        }
        cursorOf={({ outcome }) => outcome}
      >
        {(rows) => (
          <Table
            label={t("outcomes.markets")}
            columns={COLUMNS}
            rows={rows}
            keyOf={({ outcome }) => outcome}
            empty={t("outcomes.markets.none")}
            stacks
          />
        )}
      </Paged>
    </Card>
  );
}
