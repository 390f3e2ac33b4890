// The parties of a purchase.

import type { PurchaseView } from "@outcry/protocol";
import { address } from "../../account/session.ts";

export const ROLES = ["buyer", "seller", "arbiter"] as const;
export type Role = (typeof ROLES)[number];

/** The part of the address at which each role finds its purchases. */
export const SECTIONS = { buyer: "purchases", seller: "sales", arbiter: "cases" };

/** The role of the shown account, if it has one. */
export function ownRole(purchase: PurchaseView): Role | undefined {
  return ROLES.find((role) => purchase[role]?.address.toLowerCase() === address.value);
}

export function partiesOf(purchase: PurchaseView): string[] {
  return ROLES.flatMap((role) => purchase[role]?.address.toLowerCase() ?? []);
}
