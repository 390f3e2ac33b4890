// The whole history of an owner as one file: all pages of a node, and the logs of the EVM chain.

import {
  type Api,
  allClaims,
  fillHorizon,
  hasLiquidityPools,
  historyNode,
  type Status,
} from "@outcry/protocol";
import { Chain, moves, readOnly } from "@outcry/protocol/vault";
import { wallet } from "../account/session.ts";
import { api, directory, network } from "../app/connection.ts";
import { readTerms } from "../proven/terms.ts";
import { moment } from "../ui/format.ts";
import { csvLines, HEAD, Unlisted } from "./csv.ts";
import type { Estate } from "./estate.ts";
import {
  BrokenList,
  type Happenings,
  listsOf,
  newestFirst,
  poolPaymentsOf,
  provenEntriesOf,
} from "./history.ts";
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
  /** If the node has pruned old rows, the time from which none is missing. */
  sinceMs: number | null;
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
  chain: Chain | null,
  allowsPartial: boolean,
  goOn: (progress: Progress) => void,
): Promise<Gathered> {
  const source = await historyNode(api, network.id);
  await completeSince(source, allowsPartial);
  const progress = { lines: 0, searched: 0 };
  const lists = listsOf(source, network.markets, estate.accounts);
  if (hasLiquidityPools(await api.get<Status>("/v1/status"))) {
    lists.push(...estate.accounts.map((account) => poolPaymentsOf(source, account)));
  }
  const proven = await readTerms();
  if (proven) lists.push(provenEntriesOf(source, estate.owner, proven.markets));
  const searching = (searched: number) => goOn(Object.assign(progress, { searched }));
  if (chain) lists.push(chainList(source, chain, estate, searching));
  const pieces: Blob[] = [];
  let piece = [HEAD];
  try {
    for await (const line of csvLines(newestFirst(lists), network)) {
      if (++progress.lines > LINES_MAX) throw new Error(t("portfolio.download.tooLong"));
      if (piece.push(line) < PIECE_LINES) continue;
      pieces.push(new Blob(piece));
      piece = [];
      goOn(progress);
    }
  } catch (error) {
    if (error instanceof BrokenList) throw new Error(t("portfolio.download.broken"));
    throw error instanceof Unlisted ? new Error(t("portfolio.download.unlisted")) : error;
  }
  const sinceMs = await completeSince(source, allowsPartial);
  goOn(progress);
  return {
    file: new Blob([...pieces, ...piece], { type: "text/csv" }),
    lines: progress.lines,
    sinceMs,
  };
}

/** No node has the whole history, and the user has not accepted a part of it. */
export class Incomplete extends Error {}

async function completeSince(source: Api, allowsPartial: boolean): Promise<number | null> {
  const { fills } = await fillHorizon(source);
  if (!fills.height) return null;
  if (allowsPartial) return fills.time_ms;
  throw new Incomplete(t("portfolio.download.incomplete", { since: moment(fills.time_ms) }));
}

async function* chainList(
  source: Api,
  chain: Chain,
  estate: Estate,
  goOn: (part: number) => void,
): Happenings {
  const numbers = new Map(estate.accounts.map(({ address, subaccount }) => [address, subaccount]));
  const { given } = await allClaims(source, estate.owner);
  for await (const move of moves(chain, network, { accounts: [...numbers.keys()], given }, goOn)) {
    yield { kind: "move", timeMs: move.timeMs, account: numbers.get(move.account) ?? null, move };
  }
}
