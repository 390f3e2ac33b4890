// Whose account the page shows, and what this browser may do with it.
//
//   address  wallet  trader
//      x                      watching
//      x       x              connected; there is no first deposit or no valid key yet,
//                             or the account is a contract
//      x       x       x      trading, without the wallet's pop-ups

import type {
  AccountSnapshot,
  AccountUpdate,
  BalanceView,
  Eip1193,
  Trader,
} from "@outcry/protocol";
import type { ChainSettings } from "@outcry/protocol/crosschain";
import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { network, stream } from "../app/connection.ts";
import { notify } from "../app/notices.ts";
import { remembered } from "../app/remembered.ts";
import { t } from "../app/texts.ts";

export type AccountNews = AccountSnapshot | AccountUpdate;
type MoneyDialog = "deposit" | "withdraw" | "send";
export type AccountDialog = "connect" | "account" | MoneyDialog;

/** What the owner has let a key do, and until when. */
export interface Grant {
  scope: number;
  expires_ms: number;
}

const NOBODY: AccountSnapshot = {
  account: null,
  orders: [],
  waiting_orders: [],
  parent_orders: [],
  offers: [],
};

/** In lower case. */
export const address = signal<string | null>(null);
export const wallet = signal<Eip1193 | null>(null);
export const trader = signal<Trader | null>(null);
export const balances = signal<BalanceView[]>([]);
export const name = signal("");
/** Whether the account has ever had a deposit; null until a node has said so. */
export const isOpened = signal<boolean | null>(null);
/** The accounts that were found to be contracts, whose signatures validators cannot check. */
export const contracts = signal<ReadonlySet<string>>(new Set());
export const isContract = computed(
  () => wallet.value !== null && contracts.value.has(address.value ?? ""),
);
/** Whether the network is known to have proven markets, beside the ledger of these `balances`. */
export const hasProvenLedger = signal(false);
/** By the keys in hex. */
export const grants = signal<ReadonlyMap<string, Grant>>(new Map());
export const dialog = signal<AccountDialog | null>(null);
/** The token with which the dialogs for money begin, by its id. */
export const chosenToken = signal<number | null>(null);
/** Likewise the chain; null for the vault's. */
export const chosenChain = signal<ChainSettings | null>(null);
/** The last account that had a swap to finish. It is warned even if its wallet is locked. */
export const swapper = remembered(
  `swapper.${network.id}`,
  "",
  (found) => typeof found === "string",
);

/** The dialog that was asked for before a node had shown the account. */
let awaited: MoneyDialog | null = null;

/** Show the next step towards trading: a wallet, the first deposit, or a key. */
export function askToConnect(): void {
  dialog.value = "connect";
}

export function askToDeposit(token?: number): void {
  askForMoney("deposit", token);
}

export function askToWithdraw(token?: number): void {
  askForMoney("withdraw", token);
}

export function askToSend(token?: number): void {
  askForMoney("send", token);
}

export function closeDialog(): void {
  awaited = null;
  dialog.value = null;
}

/** Hear the shown account: a snapshot first, and an empty one whenever the account changes. */
export function onAccount(hear: (data: AccountNews, isSnapshot: boolean) => void): () => void {
  return effect(() => {
    const account = address.value;
    return untracked(() => {
      hear(NOBODY, true);
      return account ? stream.subscribe({ channel: "account", account }, hear) : undefined;
    });
  });
}

function askForMoney(kind: MoneyDialog, token?: unknown): void {
  if (typeof token === "number") chosenToken.value = token; // a click passes its event
  awaited = wallet.value && !isContract.value && isOpened.value === null ? kind : null;
  dialog.value = wallet.value && (isOpened.value || isContract.value) ? kind : "connect";
}

function begin(snapshot: AccountSnapshot): void {
  const { account } = snapshot;
  isOpened.value = snapshot === NOBODY ? null : account !== null;
  balances.value = account?.balances ?? [];
  name.value = account?.name ?? "";
  grants.value = new Map(account?.keys.map((key) => [key.key, key]));
  if (awaited && dialog.value === "connect") askForMoney(awaited);
}

function update(news: AccountUpdate): void {
  isOpened.value = true;
  balances.value = news.balances;
  for (const event of news.events) {
    if (event.type === "named") name.value = event.name;
    if (event.type === "account_closed") grants.value = new Map();
    if (event.type === "authorized") {
      const others = [...grants.value].filter(([, grant]) => grant.expires_ms > Date.now());
      grants.value = new Map([...others, [event.key, event]]);
    }
  }
}

const holdsNewToken = computed(() =>
  balances.value.some(({ token, free }) => free && !network.token(token)),
);

holdsNewToken.subscribe((isSo) => isSo && notify(t("account.newToken"), "error"));
onAccount((news) => batch(() => ("events" in news ? update(news) : begin(news))));
