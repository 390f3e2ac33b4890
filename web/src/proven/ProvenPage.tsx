// Proven markets: a second ledger, whose balances are safe even if all validators collude.

import { useSignal } from "@preact/signals";
import { address } from "../account/session.ts";
import { noteUseOf } from "../app/later.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Written } from "../ui/Written.tsx";
import { readAccounts } from "./accounts.ts";
import { History, VoidTrades } from "./History.tsx";
import { Guarantee, Ledgers } from "./Ledgers.tsx";
import { Market } from "./Market.tsx";
import { MoveCard } from "./MoveCard.tsx";
import { Orders } from "./Orders.tsx";
import { REFRESH, readTerms, type Terms } from "./terms.ts";
import { t } from "./texts.ts";
import "./proven.css";

noteUseOf("proven");

export function ProvenPage() {
  const terms = useLoaded(readTerms, [], REFRESH);
  const isStale = terms.value !== undefined && terms.error !== undefined;
  return (
    <div class={isStale ? "report proven stale" : "report proven"}>
      <Loaded from={terms}>
        {(found) =>
          found ? <Report terms={found} /> : <p class="card empty">{t("proven.none")}</p>
        }
      </Loaded>
    </div>
  );
}

function Report({ terms }: { terms: Terms }) {
  const owner = address.value;
  const chosen = useSignal("");
  const market = terms.markets.find(({ symbol }) => symbol === chosen.value) ?? terms.markets[0];
  const pair = `${market?.base.id} ${market?.quote.id}`; // what was typed holds for no other tokens
  const accounts = useLoaded(async () => (owner ? readAccounts(owner) : []), [owner], REFRESH);
  const account = accounts.value?.at(-1);
  const { waiting: reason, condition } = terms.view;
  return (
    <>
      <div class="report-head">
        <h1>{t("proven.title")}</h1>
        <select
          aria-label={t("orders.column.market")}
          value={market?.symbol}
          onChange={({ currentTarget }) => (chosen.value = currentTarget.value)}
        >
          {terms.markets.map(({ symbol }) => (
            <option key={symbol}>{symbol}</option>
          ))}
        </select>
      </div>
      <p class="warning">{t("proven.key.warning")}</p>
      {reason && (
        <p class="card warning" role="alert">
          <Written
            text={t(condition === "closed" ? "proven.closed" : "proven.waits", { reason })}
          />
        </p>
      )}
      {owner && <VoidTrades owner={owner} />}
      {market && <Market key={pair} market={market} account={account} waits={!!reason} />}
      {owner && account && <Orders owner={owner} markets={terms.markets} />}
      <Loaded from={accounts}>
        {(found) => <Ledgers tokens={terms.tokens} accounts={found} />}
      </Loaded>
      <MoveCard key={owner} terms={terms} account={account} />
      {owner && account && <History owner={owner} />}
      <Guarantee />
    </>
  );
}
