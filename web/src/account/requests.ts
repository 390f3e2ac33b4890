// The withdrawal of a contract, from the wallet's pop-up until its request is in the vault's inbox.

import { encode, hex, withdraw } from "@outcry/protocol";
import { ChainFault, type Requested, type Vault } from "@outcry/protocol/vault";
import { network } from "../app/connection.ts";
import { t } from "../app/texts.ts";
import { tokenOf } from "../app/tokens.ts";
import { searchFrom } from "./searching.ts";
import { advance, begin, forget, type Transfer, transfers, underWay } from "./transfers.ts";

type Wanted = Pick<Transfer, "owner" | "token" | "units" | "from" | "expectedMs">;
type Request = NonNullable<Transfer["request"]>;

/** It is stored before the wallet is asked: a contract's owners can take days to confirm it. */
export async function requestWithdrawal(
  what: Wanted,
  fee: bigint,
  vault: Vault,
  onBegun: (id: string) => void,
): Promise<void> {
  await network.pins.requireNetwork(vault.chain.id);
  await network.pins.requireTerms([tokenOf(what.token)]);
  const actions = hex(encode([withdraw(what.token, what.units, what.owner, fee)]));
  const request = { actions, from: Number(await vault.chain.blockNumber()) + 1 };
  const waiting = underWay
    .peek()
    .filter(({ stage }) => ["requesting", "executing"].includes(stage));
  if (waiting.some((one) => one.request?.actions === actions)) {
    throw new Error(t("account.withdrawal.isUnderWay"));
  }
  const transfer = begin({ kind: "withdrawal", ...what, stage: "requesting", request });
  onBegun(transfer.id);
  try {
    advance(transfer, { transaction: await vault.act(actions) });
  } catch (error) {
    if (ChainFault.of(error).kind === "silent") return; // the wallet may still send it
    forget(transfer.id);
    throw error;
  }
}

/** Look once whether the chain has the request. */
export async function followRequest(transfer: Transfer, vault: Vault): Promise<void> {
  const { request, transaction } = transfer;
  if (!request) return;
  try {
    const found =
      (await search(transfer, request, vault)) ??
      (transaction ? await vault.requestBy(transaction, request.actions) : null);
    if (found) advance(transfer, { stage: "executing", envelope: found.envelope, transaction: "" });
  } catch (error) {
    if (ChainFault.of(error).kind !== "reverted") throw error;
    advance(transfer, { failure: t("account.withdrawal.reverted") });
  }
}

async function search(
  transfer: Transfer,
  { actions, from }: Request,
  vault: Vault,
): Promise<Requested | undefined> {
  const { entries, next } = await searchFrom(vault.chain, from, vault.requestsIn.bind(vault));
  const taken = new Set(transfers.peek().map(({ envelope }) => envelope));
  const found = entries.find((one) => one.actions === actions && !taken.has(one.envelope));
  if (!found && next > from) advance(transfer, { request: { actions, from: next } });
  return found;
}
