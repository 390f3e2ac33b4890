// What a network can do, by its version of the protocol.

import type { Status } from "./views.ts";

const ATOMIC_ORDERS_VERSION = 6;
const POOLS_VERSION = 7;

/** Whether the network takes `leveraged`, and exits in `isolate`. */
export function hasAtomicOrders({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= ATOMIC_ORDERS_VERSION;
}

/** Whether the network has liquidity pools, conversions and flash loans. */
export function hasLiquidityPools({ protocol }: Status): boolean {
  return (protocol?.version ?? 1) >= POOLS_VERSION;
}
