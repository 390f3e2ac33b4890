// The steps of a move that need the wallet.

import { hex, newSecret, SCOPE, unhex } from "@outcry/protocol";
import { accountKey, payProven, Target } from "@outcry/protocol/states";
import { ChainFault } from "@outcry/protocol/vault";
import { signal } from "@preact/signals";
import type { Hex } from "ox/Hex";
import { expectedOfDeposit } from "../account/deposits.ts";
import { enterChain, type Owner, presentOwner, withdrawingTrader } from "../account/owner.ts";
import { advance, begin, forget } from "../account/transfers.ts";
import { termsOf, withdraw } from "../account/withdrawals.ts";
import { network } from "../app/connection.ts";
import { executeAs } from "../shop/payer.ts";
import { readAccounts } from "./accounts.ts";
import { saveExitFile } from "./exit.ts";
import { advanceMove, beginMove, forgetMove, type Move } from "./moves.ts";
import { contractOf, sign, unlockKeys } from "./signing.ts";
import { FEE_PPM_MAX, type ProvenToken, readTerms } from "./terms.ts";
import { t } from "./texts.ts";

const PAYMENT_S = 600; // until a withdrawal from the proven ledger expires
const NOT_SENT = ["refused", "busy", "other_chain", "reverted"]; // after other faults it may be

export type Source = "signed" | "wallet" | "proven";

/** The ids of the moves that this tab has begun, and may continue without a click. */
export const begunHere = new Set<string>();
/** Whether this tab is sending a step of the move. */
export const isSending = signal(false);

/** The part of an amount that leaving its source costs. */
export function feeOf(source: Source, token: ProvenToken, units: bigint): bigint {
  return { signed: termsOf(token.id, units).fee, wallet: 0n, proven: token.fee }[source];
}

/** Take units out of their source. `following.ts` does the rest. */
export async function startMove(source: Source, listed: ProvenToken, units: bigint) {
  const owner = presentOwner();
  const { fee: _, ...token } = listed;
  const draft: Move = {
    id: hex(newSecret()),
    owner: owner.account,
    to: source === "proven" ? "signed" : "proven",
    token,
    units: `${units - feeOf(source, listed, units)}`,
    stage: source === "wallet" ? "in_wallet" : "leaving",
  };
  await enterChain(owner);
  if (!(await owner.vault.hasGas())) throw new Error(t("account.deposit.noGas"));
  if (source === "proven") return leaveProven(owner, draft, units);
  await prepareDeposit(owner, draft);
  store(draft);
  if (source === "wallet") return;
  await withdraw(token, units, (transfer) => advanceMove(draft, { transfer })).catch((error) => {
    forgetMove(draft);
    throw error;
  });
}

/** Send a move's withdrawal from the proven ledger. However often, it is executed once. */
export async function sendPayment({ payment }: Move, owner = presentOwner()): Promise<void> {
  const [head, terms, signature] = payment?.consent.map(unhex) ?? [];
  if (!head || !terms || !signature) return;
  await sending(async () => {
    const payer = await withdrawingTrader(owner, SCOPE.transfer);
    await executeAs(payer, [payProven([head, terms, signature])]);
  });
}

/** Deposit what a move has brought to the wallet. */
export async function enter(move: Move, owner = presentOwner()): Promise<void> {
  begunHere.delete(move.id);
  await sending(async () => {
    await enterChain(owner);
    await (move.to === "proven" ? enterProven : enterSigned)(owner, move);
  });
}

function sending(work: () => Promise<void>): Promise<void> {
  isSending.value = true;
  return work().finally(() => (isSending.value = false));
}

function store(draft: Move): void {
  begunHere.add(draft.id);
  if (!beginMove(draft)) throw new Error(t("proven.move.another"));
}

/** All that can refuse a deposit comes before any money moves. */
async function prepareDeposit(owner: Owner, { token }: Move): Promise<void> {
  const contract = await contractOf(owner, token);
  if ((await contract.inbox()).isClosed) throw new Error(t("proven.closed"));
  if (!(network.isDevelopment || (await contract.hasCeremony()))) {
    throw new Error(t("proven.forgeable"));
  }
  if ((await readAccounts(owner.account)).length > 0) return;
  await unlockKeys(owner);
  await saveExitFile(owner);
}

async function leaveProven(owner: Owner, draft: Move, most: bigint): Promise<void> {
  const { token, units } = draft;
  if ((most - BigInt(units)) * 1_000_000n > most * BigInt(FEE_PPM_MAX)) {
    throw new Error(t("proven.move.feeHigh"));
  }
  const amounts = { sells: token.number, buys: token.number, most, least: BigInt(units) };
  const wanted = { ...amounts, whole: 1, target: Target.wallet };
  const { rank, order, consent } = await sign(owner, [token], wanted, PAYMENT_S);
  const from = Number(await owner.vault.chain.blockNumber()) + 1;
  const payment = { account: order.account, rank: `${rank}`, consent: consent.map(hex), from };
  store({ ...draft, payment });
  await sendPayment({ ...draft, payment }, owner);
}

async function enterProven(owner: Owner, move: Move): Promise<void> {
  const [token, units] = [move.token, BigInt(move.units)];
  const contract = await contractOf(owner, token);
  const consumed = Number((await readTerms())?.view.entries ?? 0); // before the accounts are read
  const known = (await readAccounts(owner.account)).at(-1)?.state_account;
  const account = known ?? (await contract.recentAccount(consumed));
  const call = account
    ? await contract.deposit(Number(account), token, units)
    : await contract.open(accountKey((await unlockKeys(owner)).key().public), token, units);
  await contract.allow(token, units);
  await payOnce(move, { entry: (await contract.inbox()).entries }, async (entering) => {
    advanceMove(entering, { transaction: await contract.chain.send(owner.account as Hex, call) });
  });
}

async function enterSigned({ vault }: Owner, move: Move): Promise<void> {
  const { id, owner, token, units } = move;
  const permit = await vault.allow(token, BigInt(units));
  const expectedMs = await expectedOfDeposit(vault);
  const from = Number(await vault.chain.blockNumber()) + 1;
  await payOnce(move, { transfer: id }, async () => {
    const what = { id, owner, token: token.id, units, from, expectedMs };
    const transfer = begin({ kind: "deposit", stage: "sending", ...what });
    const transaction = await vault.deposit(token, BigInt(units), permit);
    advance(transfer, { stage: "mining", transaction });
  });
}

/** Ask the wallet, unless a tab has. Only if it has surely sent nothing can it be asked again. */
async function payOnce(move: Move, marks: Partial<Move>, pay: (entering: Move) => Promise<void>) {
  const entering: Move = { ...move, ...marks, stage: "entering", transaction: "" };
  if (!advanceMove(move, entering)) return;
  await pay(entering).catch((error) => {
    if (NOT_SENT.includes(ChainFault.of(error).kind)) {
      advanceMove(entering, { stage: "in_wallet" });
      forget(move.id);
    }
    throw error;
  });
}
