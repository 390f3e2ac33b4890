// A deposit from the wallet's first pop-up until the exchange has credited it.

import { requireLiveRules, type Status, type Token } from "@outcry/protocol";
import { ChainFault, type Deposited, type Leave, type Vault } from "@outcry/protocol/vault";
import { signal } from "@preact/signals";
import { api } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { enterChain, presentOwner } from "./owner.ts";
import { chainPace } from "./pace.ts";
import { searchFrom } from "./searching.ts";
import { advance, begin, forget, type Transfer, transfers } from "./transfers.ts";

/** How the deposit that is being prepared gets its leave; null until that is known. */
export const leave = signal<Leave | null>(null);

export async function expectedOfDeposit(vault: Vault): Promise<Transfer["expectedMs"]> {
  const { blockMs, noticeMs } = await chainPace(vault.chain);
  return { mining: blockMs, crediting: noticeMs };
}

/** Ends when the wallet has sent it; `followDeposit` does the rest. `onBegun` hears its id. */
export async function deposit(token: Token, units: bigint, onBegun: (id: string) => void) {
  const owner = presentOwner();
  const { account, vault } = owner;
  await requireLiveRules(api);
  await enterChain(owner);
  const [expectedMs, head] = await Promise.all([
    expectedOfDeposit(vault),
    vault.chain.blockNumber(),
  ]);
  const what = { owner: account, token: token.id, units: `${units}`, from: Number(head) + 1 };
  const { id } = begin({ kind: "deposit", ...what, expectedMs });
  leave.value = null;
  onBegun(id);
  let isAsked = false;
  try {
    const permit = await vault.allow(token, units, (how) => (leave.value = how));
    isAsked = advance({ id, stage: "allowing" }, { stage: "sending" });
    const transaction = await vault.deposit(token, units, permit);
    advance({ id, stage: "sending" }, { stage: "mining", transaction });
  } catch (error) {
    // A wallet that falls silent may still send it, and then it is found on the chain.
    if (isAsked && ChainFault.of(error).kind === "silent") return;
    forget(id);
    throw error;
  }
}

/** Look once how far a deposit has come. */
export async function followDeposit(transfer: Transfer, vault: Vault): Promise<void> {
  try {
    await (transfer.stage === "crediting" ? followCredit : followMining)(transfer, vault);
  } catch (error) {
    if (!(error instanceof ChainFault && error.kind === "reverted")) throw error;
    advance(transfer, { failure: t("account.deposit.reverted") });
  }
}

async function followMining(transfer: Transfer, vault: Vault): Promise<void> {
  const sent = transfer.transaction ? await vault.depositBy(transfer.transaction) : null;
  const found = sent ?? (await search(transfer, vault));
  if (!found) return;
  advance(transfer, { stage: "crediting", transaction: found.transaction, place: [found.entry] });
}

async function search(transfer: Transfer, vault: Vault): Promise<Deposited | undefined> {
  const { from, token, units } = transfer;
  const { entries, next } = await searchFrom(vault.chain, from, vault.depositsIn.bind(vault));
  const others = transfers.peek().filter(({ id }) => id !== transfer.id);
  const taken = new Set(others.map(({ transaction }) => transaction));
  const found = entries.find(
    (one) => one.token === token && `${one.units}` === units && !taken.has(one.transaction),
  );
  if (!found && next > from) advance(transfer, { from: next });
  return found;
}

async function followCredit(transfer: Transfer, vault: Vault): Promise<void> {
  const { evm } = await api.get<Status>("/v1/status");
  if (evm.entries_consumed <= (transfer.place[0] ?? 0)) {
    if (evm.stopped) advance(transfer, { failure: t("account.deposit.ended") });
    return;
  }
  // If the chain has dropped its block, another deposit has this entry by now.
  const now = await vault.depositBy(transfer.transaction).catch((error) => {
    if (ChainFault.of(error).kind !== "other_chain") throw error;
  });
  if (now === null) advance(transfer, { stage: "mining" });
  else if (now && now.entry >= evm.entries_consumed) advance(transfer, { place: [now.entry] });
  else advance(transfer, { stage: "done" });
}
