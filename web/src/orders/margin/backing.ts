// The free balance and the cross margin as one balance. The exchange keeps them apart, so a cross
// order moves the free dollars in, and whatever else needs dollars draws them out.

import type { Grid, MarginView, Token } from "@outcry/protocol";
import { address, balances, trader } from "../../account/session.ts";
import { network } from "../../app/connection.ts";
import { oneOf, remembered } from "../../app/remembered.ts";
import type { Operation } from "../atomic.ts";
import { STOP_ROOM_PERCENT } from "../costs.ts";
import { orders } from "../following.ts";
import { positive, smaller } from "./leverage.ts";
import { crossMargin } from "./margins.ts";
import { removing } from "./operations.ts";

const MARK_ROOM_PARTS = 1_000n; // of the positions' value stays, as marks move until a draw's turn

export const usesWholeBalance = remembered("wholeBalance", true, oneOf([true, false]));

export function freeUnits(token: number): bigint {
  return BigInt(balances.value.find((balance) => balance.token === token)?.free ?? 0);
}

/** The free units without those for waiting spot purchases, which the exchange does not reserve. */
export function idleUnits(token: number): bigint {
  let idle = freeUnits(token);
  for (const order of orders.value) {
    if (order.status !== "waiting" || order.side !== "buy" || order.kind === "offer") continue;
    const listed = network.market(order.market);
    if (listed?.kind !== "spot" || listed.quote.id !== token) continue;
    if (!order.price && !order.trigger) return 0n; // nothing bounds its cost
    idle -= purchaseUnits(listed.grid, { ...order, size: order.size - order.filled });
  }
  return positive(idle);
}

/** What a spot purchase needs in the free balance. */
export function purchaseUnits(grid: Grid, order: Record<"price" | "trigger" | "size", number>) {
  if (order.price) return grid.notional(order.price, order.size);
  return (grid.notional(order.trigger, order.size) * BigInt(100 + STOP_ROOM_PERCENT)) / 100n;
}

/** The free units, and those that can be drawn from the cross margin. */
export function spendableUnits(token: number): bigint {
  return freeUnits(token) + drawableUnits(token);
}

/** What has to leave the cross margin so that `units` can be spent. */
export function drawnUnits(token: number, units: bigint): bigint {
  return smaller(positive(units - idleUnits(token)), drawableUnits(token));
}

/** The operations that make `units` free. */
export function drawing(token: Token, units: bigint): Operation[] {
  return removing(address.value ?? "", token, drawnUnits(token.id, units));
}

function drawableUnits(token: number): bigint {
  const margin = crossMargin.value;
  if (!usesWholeBalance.value || !trader.value || margin?.token !== token) return 0n;
  return removableUnits(margin);
}

/** What can leave a margin even if the marks move a little meanwhile. */
export function removableUnits(margin: MarginView): bigint {
  let value = 0n;
  for (const { market, mark, size } of margin.positions) {
    value += network.market(market)?.grid.notional(mark, Math.abs(size)) ?? 0n;
  }
  return positive(BigInt(margin.withdrawable) - value / MARK_ROOM_PARTS);
}
