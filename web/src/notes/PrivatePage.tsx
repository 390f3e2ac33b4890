// The private wallet. Other areas import only this module of it, and only on demand.

import { addressText, sums } from "@outcry/protocol/notes";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { network } from "../app/connection.ts";
import { explain } from "../app/notices.ts";
import { linkTo } from "../app/route.ts";
import { Copy } from "../ui/Copy.tsx";
import { download } from "../ui/download.ts";
import { Card } from "../ui/Report.tsx";
import { Progress } from "./controls.tsx";
import { Funds } from "./Funds.tsx";
import { History } from "./History.tsx";
import { UnderWay } from "./Review.tsx";
import { lock, reading, sending, unlocked, type Wallet, wallet, whileSending } from "./session.ts";
import { Transfers } from "./Transfers.tsx";
import { t } from "./texts.ts";
import { saveKey, Unlocking } from "./Unlocking.tsx";
import { amountText } from "./wording.ts";
import "./notes.css";

export { LoanForm } from "./Loans.tsx";
export { Unlocking };

const NOTES_VAULT_VERSION = 2;

export function PrivatePage() {
  if (network.genesis.exchange.vault_version < NOTES_VAULT_VERSION)
    return <p class="card empty">{t("notes.none")}</p>;
  if (!unlocked.value) {
    return (
      <div class="card stack notes-locked">
        <h1>{t("notes.title")}</h1>
        <p class="muted">{t("notes.about")}</p>
        <Unlocking />
      </div>
    );
  }
  const [own, { stage, error }] = [wallet.value, reading.value];
  return (
    <div class="report">
      <div class="report-head">
        <h1>{t("notes.title")}</h1>
        <button type="button" disabled={sending.value !== null} onClick={lock}>
          {t("notes.lock")}
        </button>
      </div>
      <Problem text={error ? t("notes.unread", { reason: explain(error) }) : ""} />
      {!own && !error && <Progress stage={stage ?? ["fetching", 0, 0]} />}
      {own && (
        <>
          <UnderWay wallet={own} />
          <Balances wallet={own} />
          <Transfers wallet={own} />
          <Keys wallet={own} />
          {own.scan.funds.length > 0 && <Funds wallet={own} />}
          <History history={own.scan.history} />
        </>
      )}
    </div>
  );
}

function Balances({ wallet: { scan } }: { wallet: Wallet }) {
  return (
    <Card title={t("notes.balances")} beside={<a href={linkTo("loans")}>{t("notes.loans")}</a>}>
      {scan.notes.length === 0 && <p class="empty">{t("notes.balances.none")}</p>}
      <ul class="notes-balances">
        {sums(scan.notes).map((amount) => (
          <li key={amount.token}>{amountText(amount)}</li>
        ))}
      </ul>
    </Card>
  );
}

function Keys({ wallet: { holdings } }: { wallet: Wallet }) {
  const [{ key }, { problem, run }] = [holdings, useAttempt()];
  const address = addressText(key.address);
  const saveProvingKeys = () =>
    whileSending(async (onStage) =>
      download("proving.keys", new Blob([(await holdings.provingKeys(onStage)).slice()])),
    );
  return (
    <Card title={t("notes.address")} beside={<Copy text={address} what={t("notes.address")} />}>
      <code class="notes-address">{address}</code>
      <p class="report-note">{t("notes.address.about")}</p>
      <details>
        <summary>{t("notes.keys")}</summary>
        <div class="stack">
          <p>{t("notes.keys.exit")}</p>
          <button type="button" onClick={() => saveKey(key)}>
            {t("notes.key.save")}
          </button>
          <button type="button" onClick={() => run(saveProvingKeys)}>
            {t("notes.keys.proving")}
          </button>
          <Problem text={problem} />
          <p>{t("notes.keys.viewing.about")}</p>
          <button
            type="button"
            onClick={() => download("outcry-viewing-key.txt", key.viewingText())}
          >
            {t("notes.keys.viewing")}
          </button>
        </div>
      </details>
    </Card>
  );
}
