// The totals of staking, the account's delegations, and all validators.

import { queries, type StakingView } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { address } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { governedNetwork } from "../app/parameters.ts";
import { tokenOf } from "../app/tokens.ts";
import { amount, grouped, percent, span } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Figures } from "../ui/Report.tsx";
import { Delegations } from "./Delegations.tsx";
import { type Intent, StakeDialog } from "./StakeDialog.tsx";
import { REFRESH } from "./sending.ts";
import { type Terms, termsOf } from "./terms.ts";
import { t } from "./texts.ts";
import { ValidatorList } from "./ValidatorList.tsx";
import "./staking.css";

export function StakingPage() {
  const { staking } = network.genesis.exchange;
  return (
    <div class="report staking">
      <h1>{t("app.page.staking")}</h1>
      {staking ? <Staking token={staking.token} /> : <p class="empty">{t("staking.fixed")}</p>}
    </div>
  );
}

function Staking({ token }: { token: number }) {
  const { epochMs } = governedNetwork();
  return (
    <Loaded from={useLoaded(() => queries.staking.staking(api), [], REFRESH)}>
      {(view) => (
        <Stakes key={address.value} view={view} terms={termsOf(view, tokenOf(token), epochMs)} />
      )}
    </Loaded>
  );
}

function Stakes({ view, terms }: { view: StakingView; terms: Terms }) {
  const intent = useSignal<Intent | null>(null);
  const choose = (chosen: Intent | null) => (intent.value = chosen);
  const account = address.value;
  const read = async () =>
    account ? (await queries.staking.delegations(api, { address: account })).delegations : [];
  const own = useLoaded(read, [], REFRESH);
  return (
    <>
      <Totals view={view} terms={terms} />
      <Delegations from={own} terms={terms} onChoose={choose} />
      <ValidatorList terms={terms} onChoose={choose} />
      {intent.value && (
        <StakeDialog intent={intent.value} own={own} terms={terms} onClose={() => choose(null)} />
      )}
    </>
  );
}

function Totals({ view, terms: { token, unbondingMs } }: { view: StakingView; terms: Terms }) {
  const staked = BigInt(view.stake) + BigInt(view.delegated);
  const figures = [
    {
      name: t("staking.validators"),
      value: grouped(`${view.validators}`),
      note: t("staking.seats", { voters: view.voters, seats: view.seats }),
    },
    {
      name: t("staking.total"),
      value: `${amount(staked, token.decimals, 0)} ${token.symbol}`,
      note: t("staking.idle", { share: percent(Number(view.idle_ppm), 1) }),
    },
    {
      name: t("staking.yield"),
      value: percent(Number(view.yield_ppm)),
      note: t(view.period_ms ? "staking.yield.full" : "staking.yield.unknown"),
    },
    { name: t("staking.wait"), value: span(unbondingMs), note: t("staking.wait.about") },
  ];
  return <Figures figures={figures} />;
}
