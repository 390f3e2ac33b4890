// Keeps the shown account's transfers up to date for as long as any is under way.

import { pause, type Token } from "@outcry/protocol";
import { effect, signal, untracked } from "@preact/signals";
import { network } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { t } from "../app/texts.ts";
import { amount } from "../ui/format.ts";
import { explainFault } from "./attempt.tsx";
import { followDeposit } from "./deposits.ts";
import { presentOwner } from "./owner.ts";
import { wallet } from "./session.ts";
import { isDraft, type Transfer, transfers, underWay } from "./transfers.ts";
import { followWithdrawal } from "./withdrawals.ts";

const FRESH_MS = 30_000; // a stage that is older is looked at less often
const POLL_MS = { fresh: 500, old: 4_000 };

/** Why the last look at a transfer has failed, by its id. */
export const troubles = signal<ReadonlyMap<string, string>>(new Map());

let isRunning = false;

/** Such as "Deposit of 5 USD". */
export function titleOf(transfer: Transfer): string {
  return t(`account.${transfer.kind}.of`, { sum: sumOf(transfer) });
}

function sumOf({ token, units }: Transfer): string {
  const { decimals, symbol } = network.token(token) as Token;
  return `${amount(units, decimals)} ${symbol}`;
}

async function run(): Promise<void> {
  isRunning = true;
  while (wallet.peek() && underWay.peek().length > 0) {
    const found = new Map<string, string>();
    for (const transfer of underWay.peek().filter((one) => !isDraft(one))) {
      await look(transfer).catch((error) => found.set(transfer.id, explainFault(error)));
    }
    troubles.value = found;
    const isFresh = underWay.peek().some(({ sinceMs }) => Date.now() - sinceMs < FRESH_MS);
    await pause(isFresh ? POLL_MS.fresh : POLL_MS.old);
  }
  isRunning = false;
}

async function look(transfer: Transfer): Promise<void> {
  const { account, vault } = presentOwner();
  if (account !== transfer.owner) return;
  await (transfer.kind === "deposit" ? followDeposit : followWithdrawal)(transfer, vault);
  const now = transfers.peek().find(({ id }) => id === transfer.id);
  if (now?.failure) notify(now.failure, "error");
  if (now?.stage === "done") notify(t(`account.${now.kind}.done`, { sum: sumOf(now) }));
}

effect(() => {
  if (wallet.value && underWay.value.length > 0 && !isRunning) void untracked(run);
});
