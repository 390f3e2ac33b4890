// Finding a transfer in the vault's logs. Its hash is unknown if the page was closed meanwhile, if
// the wallet has raised the fee, or if the owners of a contract have sent it.

import { type Chain, ChainFault } from "@outcry/protocol/vault";

const SEARCH_BLOCKS_MAX = 1_000; // in one search; the next search goes on from there
const OVERLAP_BLOCKS = 32; // the newest blocks can still change, and are searched again

/** The entries in the blocks that begin at `from`, and the block at which to search next. */
export async function searchFrom<T>(
  chain: Chain,
  from: number,
  read: (from: bigint, to: bigint) => Promise<T[]>,
): Promise<{ entries: T[]; next: number }> {
  const to = Math.min(Number(await chain.blockNumber()), from + SEARCH_BLOCKS_MAX - 1);
  const entries: T[] = [];
  for (let first = from, span = to - from + 1; first <= to; ) {
    const last = Math.min(to, first + span - 1);
    try {
      entries.push(...(await read(BigInt(first), BigInt(last))));
      first = last + 1;
    } catch (error) {
      if (first === last || ChainFault.of(error).kind !== "failed") throw error;
      span = Math.ceil((last - first) / 2); // some endpoints return only a few blocks at once
    }
  }
  return { entries, next: Math.max(from, to - OVERLAP_BLOCKS) };
}
