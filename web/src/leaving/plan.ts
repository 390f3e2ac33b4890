// Makes the plan from the present state. It is not stored, so a reload repeats no step.

import {
  type AccountView,
  type HoldingRow,
  isRefused,
  type OwnAccounts,
  type OwnerHoldings,
  type Status,
  transfer,
  type WithdrawalWait,
} from "@outcry/protocol";
import { explainFault } from "../account/attempt.tsx";
import { presentOwner } from "../account/owner.ts";
import { adoptUnpaid, termsOf, withdraw } from "../account/withdrawals.ts";
import { api } from "../app/connection.ts";
import { tokenOf } from "../app/tokens.ts";
import { isWalletOpen } from "../loans/own.ts";
import { amountOf, Draft, negated, totals, type Wait, within } from "./draft.ts";
import { orders, outcomeOrders } from "./orders.ts";
import { positions } from "./positions.ts";
import { bids, bonds, delegations, pools, purchases, shop, stake, tickets } from "./releases.ts";
import { hasText, t } from "./texts.ts";

const UNKNOWN_ACCOUNT = "E108";
const PLANNERS = [
  orders,
  outcomeOrders,
  bids,
  positions,
  pools,
  tickets,
  purchases,
  shop,
  bonds,
  stake,
  delegations,
  proven,
  balances,
];

export async function makePlan(): Promise<Draft> {
  const owner = presentOwner();
  const path = `/v1/owners/${owner.account}`;
  const [own, { holdings, expected, unread }, { evm }] = await Promise.all([
    api.get<OwnAccounts>(`${path}/accounts`).catch((error) => {
      if (!isRefused(error, UNKNOWN_ACCOUNT)) throw error;
    }),
    api.get<OwnerHoldings>(`${path}/holdings`, { pnl_days: 0 }),
    api.get<Status>("/v1/status"),
  ]);
  const draft = new Draft(owner, own?.accounts ?? [], holdings);
  if (evm.stopped) {
    draft.waits.push({ title: t("leaving.ended"), amounts: [], reason: t("leaving.ended.exit") });
    return draft;
  }
  const name = (reason: string) =>
    draft.waits.push({ title: t("leaving.unread"), amounts: [], reason });
  const orName = (work: Promise<void>) => work.catch((error) => name(explainFault(error)));
  for (const planner of PLANNERS) {
    for (const account of draft.accounts) await orName(planner(draft, account));
  }
  if (isWalletOpen.peek()) await orName((await import("./private.ts")).privateMoney(draft));
  for (const { token, units } of totals(draft.free)) {
    if (units > 0n) await orName(payout(draft, token, units));
  }
  if (own) await orName(adoptUnpaid(owner.account, owner.vault));
  // The dialog follows the withdrawals under way, so it lists only those that are held.
  const rest = draft.rows.filter(({ place, until_ms }) => place !== "transit" || until_ms);
  draft.waits.push(...[...rest, ...expected].map(waitOf));
  for (const sentence of unread) name(sentence);
  return draft;
}

async function proven(draft: Draft, account: AccountView): Promise<void> {
  if (draft.has(account, "proven")) await (await import("./proven.ts")).proven(draft, account);
}

async function balances(draft: Draft, account: AccountView): Promise<void> {
  draft.gain(account, draft.take(account, "balance"));
  if (!account.subaccount || !draft.funded.has(account)) return;
  const run = async () => {
    const held = await freeOf(account.address);
    await draft.execute(
      account.address,
      held.map(({ token, free }) => transfer(Number(token), free, 0)),
    );
  };
  draft.steps.push({
    title: t("leaving.gather", { subaccount: account.subaccount }),
    amounts: [],
    run,
  });
}

async function payout(draft: Draft, token: number, units: bigint): Promise<void> {
  const [known, { account }, { fee, isSent }] = [
    tokenOf(token),
    draft.owner,
    termsOf(token, units),
  ];
  const [title, amounts] = [t("leaving.withdraw", { symbol: known.symbol }), [{ token, units }]];
  const run = async () => {
    const held = (await freeOf(account)).find((one) => one.token === token);
    if (held) await withdraw(known, BigInt(held.free), () => {});
  };
  const costs = [{ token, units: isSent ? fee : 0n }];
  draft.steps.push({ title, amounts, costs, pays: token, run });
  draft.paid.push(...amounts, ...costs.map(negated));
  draft.claims += isSent ? 0 : 1;
  if (draft.accounts.length === 0) return;
  const path = `/v1/accounts/${account}/withdrawal-wait`;
  const wait = await api.get<WithdrawalWait>(path, { token, units: `${units}` });
  if (!wait.wait_ms) return;
  const other = wait.window_wait_ms ? "leaving.window" : "leaving.rollup";
  const reason = t(wait.limit_wait_ms ? "leaving.limit" : other);
  draft.waits.push({
    title,
    amounts,
    reason,
    untilMs: Number(wait.time_ms) + Number(wait.wait_ms),
  });
}

async function freeOf(address: string) {
  const view = await api.get<AccountView>(`/v1/accounts/${address}`);
  return view.balances.filter(({ free }) => BigInt(free));
}

function waitOf(row: HoldingRow): Wait {
  const key = `leaving.place.${row.place}`;
  const title = [hasText(key) ? t(key) : row.place, row.item].filter(Boolean).join(": ");
  const reason = row.locked || t("leaving.noStep");
  return {
    title: within(row, title),
    amounts: [amountOf(row)],
    reason,
    untilMs: Number(row.until_ms),
  };
}
