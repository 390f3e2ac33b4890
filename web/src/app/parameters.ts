// Keeps the fees, margins and epoch length in `network` at the values in force.

import { every, type Network, type Status } from "@outcry/protocol";
import { signal } from "@preact/signals";
import { api, network } from "./connection.ts";

const STATUS_MS = 30_000;

/** How many accepted proposals have not applied yet. */
export const pendingProposals = signal(0);
const updates = signal(0);
let knownHeight = 0;

/** The network, for components and signals that have to follow its parameters. */
export function governedNetwork(): Network {
  void updates.value;
  return network;
}

/** Look for changes now. After a failure the known values stay, and the next look tries again. */
export async function checkParameters(): Promise<void> {
  const status = await api.get<Status>("/v1/status").catch(() => null);
  if (!status) return;
  const { pending_proposals = 0, parameters_height = 0 } = status;
  pendingProposals.value = pending_proposals;
  if (parameters_height === knownHeight) return;
  try {
    await (await import("@outcry/protocol/parameters")).refreshParameters(api, network);
    knownHeight = parameters_height;
  } catch {
    // Validators sign a new payout fee only a moment after it applies.
  }
  updates.value++;
}

every(STATUS_MS, checkParameters);
void checkParameters();
