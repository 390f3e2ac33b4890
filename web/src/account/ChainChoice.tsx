// The chain of a deposit or a withdrawal: the vault's, or another one through a solver.

import { otherChains } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { Choice } from "../ui/Choice.tsx";
import { lazy } from "../ui/lazy.tsx";
import { DepositForm } from "./DepositForm.tsx";
import { OnChain } from "./MoneyForm.tsx";
import { chainName } from "./owner.ts";
import { chosenChain } from "./session.ts";
import type { Kind } from "./transfers.ts";
import { WithdrawForm } from "./WithdrawForm.tsx";

const Panel = lazy(async () => (await import("../crosschain/Panel.tsx")).Panel);

export function ChainChoice({ kind }: { kind: Kind }) {
  const chain = chosenChain.value;
  const options = [null, ...otherChains].map((one) => ({
    value: one,
    label: one?.name ?? chainName(),
  }));
  return (
    <>
      {otherChains.length > 0 && (
        <Choice
          label={t("account.chain")}
          options={options}
          value={chain}
          onValue={(one) => (chosenChain.value = one)}
        />
      )}
      {chain && <Panel key={chain.id} kind={kind} chain={chain} />}
      {!chain && <OnChain>{kind === "deposit" ? <DepositForm /> : <WithdrawForm />}</OnChain>}
    </>
  );
}
