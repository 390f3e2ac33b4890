// What is around every page: the top bar and the notices.

import { AccountButton } from "../account/AccountButton.tsx";
import { address, swapper, wallet } from "../account/session.ts";
import { MoveDialogs } from "../available/MoveDialogs.tsx";
import { ProofDialog } from "../trust/ProofButton.tsx";
import { Confirmation, QuestionDialog } from "../trust/questions.tsx";
import { SecondOpinion } from "../trust/SecondOpinion.tsx";
import { Guarded } from "../ui/Guarded.tsx";
import { lazy } from "../ui/lazy.tsx";
import { useLoaded } from "../ui/loading.tsx";
import { Written } from "../ui/Written.tsx";
import { network } from "./connection.ts";
import { DeviceButton } from "./DeviceButton.tsx";
import { chosenTheme, theme } from "./display.ts";
import { SectionPages, Sections } from "./Navigation.tsx";
import { Nodes } from "./Nodes.tsx";
import { dismiss, notices, notifyError } from "./notices.ts";
import { OutdatedWarning } from "./OutdatedWarning.tsx";
import { pendingProposals } from "./parameters.ts";
import { route } from "./route.ts";
import { TradePage } from "./TradePage.tsx";
import { t } from "./texts.ts";
import "./app.css";

const VIEWS = {
  trade: TradePage,
  proven: lazy(async () => (await import("../proven/ProvenTrading.tsx")).ProvenTrading),
  swap: lazy(async () => (await import("../liquidity/SwapPage.tsx")).SwapPage),
  liquidity: lazy(async () => (await import("../liquidity/LiquidityPage.tsx")).LiquidityPage),
  funds: lazy(async () => (await import("../funds/Monitor.tsx")).Monitor),
  portfolio: lazy(async () => (await import("../portfolio/PortfolioPage.tsx")).PortfolioPage),
  private: lazy(async () => (await import("../notes/PrivatePage.tsx")).PrivatePage),
  loans: lazy(async () => (await import("../loans/LoansPage.tsx")).LoansPage),
  outcomes: lazy(async () => (await import("../outcomes/OutcomesPage.tsx")).OutcomesPage),
  staking: lazy(async () => (await import("../staking/StakingPage.tsx")).StakingPage),
  proposals: lazy(async () => (await import("../proposals/ProposalsPage.tsx")).ProposalsPage),
  shop: lazy(async () => (await import("../shop/ShopPage.tsx")).ShopPage),
  explorer: lazy(async () => (await import("../network/explorer/ExplorerPage.tsx")).ExplorerPage),
};

address.subscribe((shown) => shown && import("../proven/watching.ts").catch(notifyError));

export function Frame() {
  if (network.pins.isOtherNetwork) return <OtherNetwork />;
  const View = VIEWS[route.value];
  return (
    <>
      <div>
        <TopBar />
        <OutdatedWarning />
        {pendingProposals.value > 0 && <PendingChanges />}
        {(wallet.value || swapper.value) && <SwapWarning />}
        <SectionPages />
      </div>
      <ProofDialog />
      <MoveDialogs />
      <QuestionDialog />
      <main key={route.value} class={`page-${route.value === "proven" ? "trade" : route.value}`}>
        <Guarded>
          <View />
        </Guarded>
      </main>
      <Notices />
    </>
  );
}

/** Nothing of a network is shown in place of the one that the user has named. */
function OtherNetwork() {
  return (
    <main class="stack other-network">
      <h1>{t("trust.network")}</h1>
      <Confirmation question="id" onDone={() => location.reload()} />
    </main>
  );
}

/** Loading it also continues this browser's swaps with other chains. */
function SwapWarning() {
  const loaded = useLoaded(() => import("../crosschain/Warning.tsx"), []).value;
  return loaded ? <loaded.Warning /> : null;
}

function PendingChanges() {
  const loaded = useLoaded(() => import("../proposals/Pending.tsx"), []).value;
  return loaded ? <loaded.Pending /> : null;
}

function TopBar() {
  return (
    <header class="top-bar">
      <span class="brand">{t("app.name")}</span>
      <Sections />
      <div class="top-state">
        <SecondOpinion />
        <Nodes />
        <DeviceButton />
        <ThemeButton />
      </div>
      <div class="top-account">
        <AccountButton />
      </div>
    </header>
  );
}

function ThemeButton() {
  const other = theme.value === "dark" ? "light" : "dark";
  const label = t(`app.theme.${other}`);
  const change = () => {
    chosenTheme.value = other;
  };
  return (
    <button type="button" class="quiet" aria-label={label} title={label} onClick={change}>
      <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
        <circle cx="8" cy="8" r="6.5" fill="none" stroke="currentColor" stroke-width="1.5" />
        <path d="M8 1.5a6.5 6.5 0 0 1 0 13z" fill="currentColor" />
      </svg>
    </button>
  );
}

function Notices() {
  return (
    <section class="notices" aria-label={t("app.notices")} aria-live="polite">
      {notices.value.map(({ id, text, tone }) => (
        <div key={id} class={`notice ${tone}`}>
          <Written text={text} />
          <button
            type="button"
            class="quiet"
            aria-label={t("ui.close")}
            onClick={() => dismiss(id)}
          >
            ×
          </button>
        </div>
      ))}
    </section>
  );
}
