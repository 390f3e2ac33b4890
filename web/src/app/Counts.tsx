// The numbers on the tabs of orders and positions, and on the link to the shop.

import { orders } from "../orders/following.ts";
import { hasEnded } from "../orders/order.ts";
import { positions } from "../orders/own.ts";
import { useLoaded } from "../ui/loading.tsx";

export function OrderCount() {
  return <Count of={orders.value.filter((order) => !hasEnded(order)).length} />;
}

export function PositionCount() {
  return <Count of={positions.value.length} />;
}

/** Loading it also starts the shop's notices. */
export function ShopCount() {
  const turns = useLoaded(() => import("../shop/purchases/turns.tsx"), []).value;
  return turns ? <turns.TurnCount /> : null;
}

function Count({ of }: { of: number }) {
  return of > 0 ? ` (${of})` : null;
}
