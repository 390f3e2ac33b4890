// What the vault has paid for withdrawals, as the chain tells it: `@outcry/protocol/payouts`.

import type { Hex } from "ox/Hex";
import type { Api } from "../api.ts";
import type { Network } from "../network.ts";
import { misbehaved } from "../refused.ts";
import type { Chain } from "./chain.ts";
import { VAULT, view } from "./contracts.ts";
import { moves } from "./moves.ts";

interface Payout {
  account: string;
  rollup: number;
  token: number;
  units: bigint;
}

/** The number of the newest rollup block that the vault has. */
export async function lastRollup(chain: Chain, network: Network): Promise<number> {
  const [number] = await view(chain, network.vault as Hex, VAULT.lastRollup);
  return Number(number);
}

/** Throws unless the claim that a node has named is a payment of these units to this account. */
export async function checkPayout(
  api: Api,
  chain: Chain,
  network: Network,
  { account, rollup, token, units }: Payout,
): Promise<void> {
  for await (const move of moves(chain, network, { accounts: [account], given: [] })) {
    const isThere = move.kind === "withdrawal" && move.number === BigInt(rollup);
    if (isThere && move.token === token && move.units === units) return;
  }
  throw misbehaved(api.node, "another payment of the vault in the place of this withdrawal");
}
