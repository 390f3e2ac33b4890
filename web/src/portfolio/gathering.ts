// The whole history of an owner as one file: all pages of a node, and the logs of the EVM chain.

import {
  type Api,
  allClaims,
  fillHorizon,
  historyNode,
  type LedgerEntry,
  type OwnerHoldings,
} from "@outcry/protocol";
import { Chain, moves, readOnly } from "@outcry/protocol/vault";
import { wallet } from "../account/session.ts";
import { api, directory, network } from "../app/connection.ts";
import { moment } from "../ui/format.ts";
import { csvHead, csvLines, type Format } from "./csv.ts";
import { completed } from "./device.ts";
import { entryOf, type Money, Remainder, signed } from "./entries.ts";
import type { Estate } from "./estate.ts";
import { BrokenList } from "./history.ts";
import { balanced, merged, pagesOf, VaultHistory } from "./ledger.ts";
import { readPrivateLedger } from "./private.ts";
import { t } from "./texts.ts";

const PIECE_LINES = 500; // become one blob, which the browser may keep on disk
const LINES_MAX = 5_000_000; // more: the download is given up

export interface Progress {
  lines: number;
  /** What part of the chain's blocks has been searched, from 0 to 1. */
  searched: number;
}

export interface Gathered {
  file: Blob;
  lines: number;
  /** A sentence for each reason why rows may be missing. */
  warnings: string[];
}

export interface Choices {
  format: Format;
  chain: Chain | null;
  hasPrivate: boolean;
  allowsPartial: boolean;
}

/** A public endpoint, or else the wallet; null if the page has no way to the chain. */
export function wayToChain(): Chain | null {
  const [endpoint] = directory.value?.chain.endpoints ?? [];
  const provider = endpoint ? readOnly(endpoint) : wallet.value;
  return provider && new Chain(provider, network.chainId);
}

/** `goOn` hears of the progress, and ends the work if it throws. A file is whole or not at all. */
export async function gather(
  estate: Estate,
  { format, chain, hasPrivate, allowsPartial }: Choices,
  goOn: (progress: Progress) => void,
): Promise<Gathered> {
  const source = await historyNode(api, network.id);
  if (!allowsPartial) await requireComplete(source);
  const progress = { lines: 0, searched: 0 };
  const pages = pagesOf(source, estate.owner);
  const first = await pages();
  const device = await readDevice(estate, hasPrivate, Number(first.time_ms));
  const searching = (searched: number) => goOn(Object.assign(progress, { searched }));
  const vault = chain ? await readVault(source, chain, estate, searching) : new VaultHistory();
  const [warnings, sinceMs] = [new Set(device.unread), Number(first.complete_from_ms)];
  if (sinceMs) warnings.add(t("portfolio.download.pruned", { since: moment(sinceMs) }));
  const entries = merged(balanced(pages, first, vault), [...device.entries, ...vault.unlisted]);
  const pieces: Blob[] = [];
  let piece = [csvHead(format)];
  try {
    for await (const entry of entries) {
      if (entry.category === "unrecorded") warnings.add(t("portfolio.download.unrecorded"));
      const lines = csvLines(device.amend?.(entry) ?? entry, format);
      progress.lines += lines.length;
      if (progress.lines > LINES_MAX) throw new Error(t("portfolio.download.tooLong"));
      if (piece.push(...lines) < PIECE_LINES) continue;
      pieces.push(new Blob(piece));
      piece = [];
      goOn(progress);
    }
  } catch (error) {
    throw error instanceof BrokenList ? new Error(t("portfolio.download.broken")) : error;
  }
  if (!allowsPartial) await requireComplete(source);
  goOn(progress);
  const file = new Blob([...pieces, ...piece], { type: "text/csv" });
  return { file, lines: progress.lines, warnings: [...warnings] };
}

/** No node has the whole history, and the user has not accepted a part of it. */
export class Incomplete extends Error {}

async function requireComplete(source: Api): Promise<void> {
  const { fills } = await fillHorizon(source);
  if (!fills.height) return;
  throw new Incomplete(t("portfolio.download.incomplete", { since: moment(fills.time_ms) }));
}

/** The private entries, after the device's holdings that they leave unexplained. */
async function readDevice({ owner, accounts }: Estate, hasPrivate: boolean, time_ms: number) {
  const addresses = [owner, ...accounts.map(({ address }) => address)];
  const part = hasPrivate ? await readPrivateLedger.peek()?.(addresses) : undefined;
  const listed = await api.get<OwnerHoldings>(`/v1/owners/${owner}/holdings`, { pnl_days: 0 });
  const { holdings, unread } = await completed({ ...listed, holdings: [] });
  const unrealised = (account: string, reference: string, booked: readonly LedgerEntry[]) => {
    const rows = holdings.filter(({ place }) => (place === "transit") === (account === "transit"));
    const left = new Remainder(
      rows.map(
        (one): Money => [signed(BigInt(one.units), tokenOf(+one.token).decimals), one.symbol],
      ),
    );
    for (const entry of booked) left.subtract(entry);
    const named = { time_ms, type: "unrealised", account, reference };
    return left.amounts().map((money) => entryOf({ ...named, category: "unrealised" }, money));
  };
  const entries = [
    ...(part ? unrealised("notes", "shares and debts", part.entries) : []),
    ...unrealised("transit", "on the chain", []),
    ...(part?.entries ?? []),
  ];
  return { entries, unread, amend: part?.amend };
}

async function readVault(source: Api, chain: Chain, estate: Estate, goOn: (part: number) => void) {
  const numbers = new Map(estate.accounts.map(({ address, subaccount }) => [address, subaccount]));
  const accounts = [...numbers.set(estate.owner, 0).keys()];
  const { given } = await allClaims(source, estate.owner);
  const vault = new VaultHistory(Number(estate.whole.entries_consumed));
  for await (const move of moves(chain, network, { accounts, given }, goOn)) {
    vault.add(move, String(numbers.get(move.account) ?? ""), tokenOf(move.token));
  }
  return vault;
}

function tokenOf(id: number) {
  const token = network.token(id);
  if (!token) throw new Error(t("portfolio.download.unlisted"));
  return token;
}
