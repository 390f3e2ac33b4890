// Moving tokens from the wallet into the exchange; on a development network also getting some.

import type { Status } from "@outcry/protocol";
import { useSignal } from "@preact/signals";
import { api, directory, network } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { ChainLink } from "../ui/ChainLink.tsx";
import { useLoaded } from "../ui/loading.tsx";
import { explainFault, Problem, useAttempt } from "./attempt.tsx";
import { deposit, expectedOfDeposit } from "./deposits.ts";
import { askFaucet } from "./faucet.ts";
import { ExpectedTime, MoneyForm, presentToken } from "./MoneyForm.tsx";
import { presentOwner } from "./owner.ts";
import { isContract } from "./session.ts";

const REFRESH_MS = 5_000;

export function DepositForm() {
  const text = useSignal("");
  const { vault } = presentOwner();
  const token = presentToken();
  const read = async () => {
    const [held, hasGas] = await Promise.all([vault.held(token), vault.hasGas()]);
    const reserve = await vault.gasReserve(token).catch(() => 0n); // an empty wallet has no estimate
    return { token, held, hasGas, reserve };
  };
  const funds = useLoaded(read, [token], { everyMs: REFRESH_MS });
  const expected = useLoaded(() => expectedOfDeposit(vault), []);
  const status = useLoaded(() => api.get<Status>("/v1/status"), [], { everyMs: REFRESH_MS }).value;
  const known = funds.value?.token === token ? funds.value : undefined;
  const faucet = directory.value?.faucet;
  // Until the user has named the network, the vault is the node's word, and not to be copied.
  const facts = (
    <>
      {network.pins.mayPayOn(network.chainId) && (
        <>
          <dt>{t("account.vault")}</dt>
          <dd>
            <ChainLink hex={network.vault} />
          </dd>
        </>
      )}
      <ExpectedTime expectedMs={expected.value} />
    </>
  );
  return (
    <MoneyForm
      kind="deposit"
      text={text}
      available={known?.held}
      reserve={known?.reserve}
      obstacle={funds.error ? explainFault(funds.error) : ""}
      send={deposit}
      facts={facts}
    >
      {!!status?.evm.guard?.extended_rollup && <p class="warning">{t("account.deposit.alarm")}</p>}
      {isContract.value && <p class="warning">{t("account.contract.about")}</p>}
      {known?.hasGas === false && !isContract.value && (
        <p class="warning">{t("account.deposit.noGas")}</p>
      )}
      {faucet && <Faucet url={faucet} onGiven={funds.again} />}
    </MoneyForm>
  );
}

export function Faucet({ url, onGiven }: { url: string; onGiven: () => void }) {
  const { isBusy, problem, run } = useAttempt();
  const ask = async () => {
    await askFaucet(url, presentOwner().account);
    onGiven();
  };
  return (
    <div class="faucet">
      <span class="muted">{t("account.faucet.about")}</span>
      <button type="button" disabled={isBusy} onClick={() => run(ask)}>
        {t(isBusy ? "account.faucet.sending" : "account.faucet")}
      </button>
      <Problem text={problem} />
    </div>
  );
}
