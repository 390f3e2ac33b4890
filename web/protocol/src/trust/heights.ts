// The newest state that was proven here, and how far beyond it a node's height is believed.

import type { Api } from "../api.ts";
import type { Network } from "../network.ts";

const AHEAD_BLOCKS_MAX = 10_000; // of the last proof; a higher one needs a new proof

/** The epoch and the height of that state; empty before the first proof. */
export function newestProven({ id, records }: Network): number[] {
  return records.get<number[]>(`proven.${id}`, []);
}

export function noteProven({ id, records }: Network, epoch: number, height: number): void {
  records.put(`proven.${id}`, [epoch, height]);
}

/**
 * A height that a node has told, as far as it can be true; `address` is the asker's. An envelope's
 * lifetime counts from it, so with a false one the node could hold the envelope back for months.
 * A page loads the code of proofs only if it needs one. Throws E458.
 */
export async function believedHeight(api: Api, network: Network, address: string, told: number) {
  const highest = () => (newestProven(network)[1] ?? 0) + AHEAD_BLOCKS_MAX;
  if (told > highest()) await (await import("./accounts.ts")).provenAccount(api, network, address);
  return Math.min(told, highest());
}
