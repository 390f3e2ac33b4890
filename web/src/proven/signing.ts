// The second signature, and the checks before it. Its key stays in this tab's memory.

import type { ProvenAccountView } from "@outcry/protocol";
import {
  OwnerKeys,
  StateContract,
  type StateOrder,
  type StateToken,
  signConsent,
  signedLocation,
  splitRank,
} from "@outcry/protocol/states";
import { enterChain, failSigning, type Owner } from "../account/owner.ts";
import { wallet } from "../account/session.ts";
import { api, network } from "../app/connection.ts";
import { readAccounts } from "./accounts.ts";
import { t } from "./texts.ts";

const RANKS_PER_MS = 1_000n; // since 1970; with a higher rank a node could use up all fences

export type Draft = Omit<StateOrder, "account" | "fence" | "number" | "until">;

const results = new Map<string, Promise<unknown>>();

wallet.subscribe(() => results.clear());

/** Do work once for the connected wallet, and again only if it has failed. */
function once<T>(name: string, work: () => Promise<T>): Promise<T> {
  const result = (results.get(name) as Promise<T> | undefined) ?? work();
  results.set(name, result);
  result.catch(() => results.delete(name));
  return result;
}

/** The contract that the validators have signed. Throws unless it numbers these tokens so. */
export async function contractOf({ account, vault }: Owner, ...tokens: StateToken[]) {
  await network.pins.requireNetwork(vault.chain.id);
  const location = await once("location", () => signedLocation(api, network));
  const contract = new StateContract(vault.chain, location, account);
  for (const token of tokens) {
    if (await once(`token ${token.id} ${token.number}`, () => contract.lists(token))) continue;
    throw new Error(t("proven.token.other", { symbol: token.symbol }));
  }
  return contract;
}

/** The owner's keys, for one signature of the wallet. */
export async function unlockKeys(owner: Owner): Promise<OwnerKeys> {
  const { domain } = await contractOf(owner);
  const unlock = () => OwnerKeys.unlock(owner.provider, owner.account, domain);
  return once(`keys ${owner.account}`, unlock).catch((error) => failSigning(owner, error));
}

/** Sign an order in these `tokens` with the account's next rank, to hold for `spanS`. */
export async function sign(owner: Owner, tokens: StateToken[], draft: Draft, spanS: number) {
  await enterChain(owner);
  const { domain, chain } = await contractOf(owner, ...tokens);
  const keys = await unlockKeys(owner);
  const [accounts, chainS] = await Promise.all([readAccounts(owner.account), chain.time()]);
  const account = accounts.at(-1);
  const key = account && keys.find(accounts.length - 1, BigInt(account.key));
  if (!account || !key) throw new Error(t("proven.key.other"));
  const rank = nextRank(account);
  const until = Math.max(Number(chainS), Math.floor(Date.now() / 1_000)) + spanS;
  const order = { ...draft, ...splitRank(rank), account: Number(account.state_account), until };
  return { rank, order, consent: signConsent(order, key, domain) };
}

function nextRank({ fence, next_number }: ProvenAccountView): bigint {
  const rank = (BigInt(fence) << 32n) + BigInt(next_number);
  if (rank > BigInt(Date.now()) * RANKS_PER_MS) throw new Error(t("proven.rank.high"));
  return rank;
}
