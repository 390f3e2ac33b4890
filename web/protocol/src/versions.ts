// What a network can do, by its version of the protocol.

import { KNOWN_FAULTS } from "./views/faults.ts";
import type { Status } from "./views.ts";

const ATOMIC_ORDERS_VERSION = 6;
const POOLS_VERSION = 7;
const RESIZING_VERSION = 8;
const BALLOTS_VERSION = 9;

/** Whether the network takes `leveraged`, and exits in `isolate`. */
export function hasAtomicOrders({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= ATOMIC_ORDERS_VERSION;
}

/** Whether the network has liquidity pools, conversions and flash loans. */
export function hasLiquidityPools({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= POOLS_VERSION;
}

/** Whether the network takes `increaseLiquidity` and `decreaseLiquidity`. */
export function hasPositionResizing({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= RESIZING_VERSION;
}

/** Whether a network with staking has ballots, delegations and proposals. */
export function hasBallots({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= BALLOTS_VERSION;
}

/** The known ways to take other people's money in a version of the protocol. */
export function knownFaults(version: number): string[] {
  const open = KNOWN_FAULTS.filter(({ since, fixed_in }) => since <= version && version < fixed_in);
  return open.map(({ effect }) => effect);
}

/** Whether neither this version nor a later one has a known fault. */
export function isPastKnownFaults(version: number): boolean {
  return KNOWN_FAULTS.every(({ fixed_in }) => fixed_in <= version);
}

/** Warn on the console if a network that began with version `first` now runs an unsafe one. */
export async function warnIfUnsafe(first: number, status: () => Promise<Status>): Promise<void> {
  if (isPastKnownFaults(first)) return;
  const version = Math.max(first, (await status()).protocol?.version ?? 1);
  const faults = knownFaults(version).join(", and ");
  if (faults) console.warn(`version ${version} of this network's protocol is UNSAFE: ${faults}`);
}
