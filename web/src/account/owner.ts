// What only the owner's wallet can do: go to the vault's chain, and say what keys may do.

import { ContractSignature, type Eip1193, newSecret, SCOPE, Trader } from "@outcry/protocol";
import { Chain, Vault } from "@outcry/protocol/vault";
import { api, directory, network } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { leave, walletChain } from "./connecting.ts";
import { forgetKey, hasKey, KEY_DAYS, keyHolder } from "./key.ts";
import { address, contracts, wallet } from "./session.ts";

const TEMPORARY_DAYS = 1 / 96; // a quarter of an hour

/** The wallet and its account at one moment: work that has begun stays with them. */
export interface Owner {
  account: string;
  provider: Eip1193;
  vault: Vault;
}

export function presentOwner(): Owner {
  const [account, provider] = [address.peek(), wallet.peek()];
  if (!account || !provider) throw new Error(t("account.connect.needed"));
  const chain = new Chain(provider, network.chainId);
  return { account, provider, vault: new Vault(chain, network, account) };
}

/** The genesis has the chain's id; the directory only says how a wallet reaches that chain. */
export function chainDescription() {
  const advertised = directory.value?.chain;
  return advertised?.id === network.chainId ? advertised : null;
}

export function chainName(): string {
  return chainDescription()?.name || t("account.chain.numbered", { id: network.chainId });
}

export async function enterChain({ vault } = presentOwner()): Promise<void> {
  await vault.chain.enter(chainDescription());
  walletChain.value = network.chainId;
}

/** Whether the owner is a contract. Asked anew each time: its first transaction may deploy it. */
export async function detectContract({ account, vault } = presentOwner()): Promise<boolean> {
  // A key signs without the chain, so an endpoint that fails must not keep it from that.
  if (await vault.isOwnerContract().catch(() => false)) noteContract(account);
  return contracts.peek().has(account);
}

/** Rethrows an error of signing. A contract that is not deployed yet shows only by its signature. */
export function failSigning({ account }: Owner, error: unknown): never {
  if (!(error instanceof ContractSignature)) throw error;
  noteContract(account);
  throw new Error(t("account.contract.signature"));
}

function noteContract(account: string): void {
  contracts.value = new Set([...contracts.peek(), account]);
}

/** One signature, with which this browser trades and chats. It also renews the key, unless that
 * was revoked: whoever has a copy would get its rights back. */
export async function enableTrading(): Promise<void> {
  const owner = presentOwner();
  await enterChain(owner);
  if (await detectContract(owner)) return;
  const rights = hasKey(owner.account) && (await (await keyHolder(owner.account)).rights());
  if (rights && (await rights.isRevoked())) forgetKey(owner.account);
  // An isolated position needs transfers, which reach only the owner's own subaccounts.
  const scope = SCOPE.trade | SCOPE.transfer | SCOPE.chat;
  await grant(owner, await keyHolder(owner.account), scope, KEY_DAYS);
}

/** A trader that can withdraw, and what `further` allows. */
export function withdrawingTrader(owner: Owner, further = 0): Promise<Trader> {
  return temporaryTrader(owner, SCOPE.withdraw | further, newSecret());
}

/** A trader with this scope. It costs a signature. Its key is never stored, and soon expires. */
export async function temporaryTrader(
  owner: Owner,
  scope: number,
  secret: Uint8Array,
): Promise<Trader> {
  const runner = await Trader.connect(api, network, owner.account, secret);
  await grant(owner, runner, scope, TEMPORARY_DAYS);
  return runner;
}

export async function revokeKey(): Promise<void> {
  const owner = presentOwner();
  await grant(owner, await keyHolder(owner.account), 0, 0);
}

export function disconnect(): void {
  if (address.value && wallet.value) forgetKey(address.value);
  leave();
}

async function grant(owner: Owner, holder: Trader, scope: number, days: number): Promise<void> {
  await enterChain(owner); // wallets sign only for the chain that they are on
  await holder
    .authorize(owner.provider, { scope, days })
    .catch((error) => failSigning(owner, error));
}
