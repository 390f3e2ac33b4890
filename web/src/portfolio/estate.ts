// What an owner has at present, in all accounts, and what has happened to it lately.

import {
  type AccountLiquidity,
  type AccountView,
  isRefused,
  type MarginView,
  type OwnAccounts,
  type OwnMargins,
  type RiskView,
  type Token,
  type Units,
  type ValueHistory,
  type ValuePointView,
} from "@outcry/protocol";
import { api, network } from "../app/connection.ts";
import { readAccounts } from "../proven/accounts.ts";
import { amount } from "../ui/format.ts";
import { type Happening, listsOf, newestFirst } from "./history.ts";

const RECENT_MAX = 1_000; // older ones are only in the download
const ACCOUNTS_MAX = 17; // an owner has no more
const NO_ACCOUNT = "E108";
const NO_SUCH_ROUTE = "E404";
const VALUE_PLACES = 2;

export interface Estate {
  owner: string;
  /** The main account first. */
  accounts: AccountView[];
  /** One for each account, in the same order. */
  risks: RiskView[];
  margins: MarginView[];
  now: ValuePointView;
  /** The part of that value which is in liquidity pools or the proven ledger. */
  elsewhere: { value: bigint; places: ("pools" | "proven")[] };
  /** The token in which values are. */
  reference: Token;
}

export interface Recent {
  happenings: Happening[];
  isWhole: boolean;
}

/** null before the first deposit. `address` is that of any account of the owner. */
export async function readEstate(address: string): Promise<Estate | null> {
  const value = await api
    .get<ValueHistory>(`/v1/owners/${address}/value`, { limit: 1 })
    .catch((error) => (isRefused(error, NO_ACCOUNT) ? null : Promise.reject(error)));
  const [now, reference] = [value?.points.at(-1), value && network.token(value.reference)];
  if (!value || !now || !reference) return null;
  const owner = encodeURIComponent(value.owner);
  const listed = await api.get<OwnAccounts>(`/v1/owners/${owner}/accounts`);
  const accounts = listed.accounts.slice(0, ACCOUNTS_MAX);
  const ofEach = <T>(what: string) =>
    Promise.all(
      accounts.map((one) => api.get<T>(`/v1/accounts/${encodeURIComponent(one.address)}/${what}`)),
    );
  const [risks, margins, liquidity, proven] = await Promise.all([
    ofEach<RiskView>("risk"),
    network.hasPerpetuals ? ofEach<OwnMargins>("margin") : [],
    ofEach<AccountLiquidity>("liquidity").catch(noneIfUnknown),
    readAccounts(owner).catch(noneIfUnknown),
  ]);
  const own = margins.flatMap((found) => found.margins.slice(0, 1));
  const hasPooled = liquidity.some((one) => one.positions[0] ?? one.rewards[0] ?? one.cover[0]);
  const held = risks.flatMap(({ holdings }) => holdings.map((one) => one.value ?? 0));
  const isIn = { pools: hasPooled, proven: proven.length > 0 };
  const places = (["pools", "proven"] as const).filter((place) => isIn[place]);
  const rest = places.length > 0 ? BigInt(now.value) - sum([now.margin, ...held]) : 0n;
  return {
    owner,
    accounts,
    risks,
    margins: own,
    now,
    elsewhere: { value: rest, places },
    reference,
  };
}

function noneIfUnknown(error: unknown): never[] {
  if (!isRefused(error, NO_SUCH_ROUTE)) throw error;
  return [];
}

export async function readRecent({ accounts }: Estate): Promise<Recent> {
  const happenings: Happening[] = [];
  for await (const happening of newestFirst(listsOf(api, network.markets, accounts))) {
    if (happenings.length === RECENT_MAX) return { happenings, isWhole: false };
    happenings.push(happening);
  }
  return { happenings, isWhole: true };
}

export function sum(all: readonly (Units | bigint)[]): bigint {
  return all.reduce<bigint>((total, units) => total + BigInt(units), 0n);
}

/** To the cent, with the token's symbol. */
export function valueText(units: Units | bigint, { decimals, symbol }: Token): string {
  return `${amount(units, decimals, VALUE_PLACES)} ${symbol}`;
}

/** Exact, with the token's symbol. */
export function unitsText(units: Units | bigint, id: number): string {
  const { decimals = 0, symbol = "" } = network.token(id) ?? {};
  return `${amount(units, decimals)} ${symbol}`;
}
