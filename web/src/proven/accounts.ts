// An owner's accounts in the proven ledger. The page trades with the newest.

import { type ProvenAccountView, queries, type Token } from "@outcry/protocol";
import { api } from "../app/connection.ts";

/** Oldest first, and without the state's fee account, which has no key. */
export async function readAccounts(address: string): Promise<ProvenAccountView[]> {
  const { accounts } = await queries.proven.accounts(api, { address });
  return accounts.filter(({ state_account }) => state_account !== 0);
}

export function balanceOf(account: ProvenAccountView | undefined, { id }: Token) {
  const found = account?.balances.find(({ token }) => token === id);
  const { free = 0, reserved = 0, final = 0 } = found ?? {};
  return { free: BigInt(free), reserved: BigInt(reserved), final: BigInt(final) };
}
