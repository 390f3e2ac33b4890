// A payment is stored before it is sent. Until its outcome is known, no tab pays for that listing.

import { type PurchaseView, queries, type Units } from "@outcry/protocol";
import { provenAccount } from "@outcry/protocol/accounts";
import { address } from "../../account/session.ts";
import { api, network } from "../../app/connection.ts";
import { notify } from "../../app/notices.ts";
import { remembered } from "../../app/remembered.ts";
import { useLoaded } from "../../ui/loading.tsx";
import { shopLink } from "../links.ts";
import { hasEnded } from "../payer.ts";
import { t } from "../texts.ts";

const LOOK_MS = 1_000;

/** Its purchase has a number above `after`. Its key ends at the block time `untilMs`. */
interface Pending {
  envelope: string;
  after: number;
  untilMs: number;
  /** Earlier releases did not store it. */
  signed?: { key: string; nonce: number };
}

/** The stored payment. It is read anew each time, since another tab may have changed it. */
export function pendingPayment(buyer: string, listing: Units) {
  const isValid = (found: unknown) => Number.isFinite(Object(found).untilMs);
  return remembered<Pending | null>(`shop.paying.${network.id}.${buyer}.${listing}`, null, isValid);
}

/** The buyer's newest purchase of a listing, if its number is above `after`. */
export async function newestPurchase(buyer: string, listing: Units, after = 0) {
  const { purchases } = await queries.marketplace.purchases(api, { address: buyer, role: "buyer" });
  return purchases.find((one) => one.listing === listing && Number(one.number) > after);
}

/** Forget the payment of a purchase, and show it. */
export function showPaid({ buyer, listing, number }: PurchaseView): void {
  pendingPayment(buyer.address.toLowerCase(), listing).value = null;
  location.hash = shopLink("purchase", number);
}

/** Whether a payment is under way, which this follows to its end. */
export function usePendingPayment(listing: Units): boolean {
  const buyer = address.value ?? "";
  useLoaded(() => followPayment(buyer, listing), [buyer, listing], { everyMs: LOOK_MS });
  return pendingPayment(buyer, listing).peek() !== null;
}

/** Look once. A purchase that a node lists counts only when the payment has provably had its turn. */
export async function followPayment(buyer: string, listing: Units): Promise<void> {
  const pending = pendingPayment(buyer, listing).peek();
  if (!pending) return;
  const purchase = await newestPurchase(buyer, listing, pending.after);
  const isPaid = purchase && (await hadTurn(buyer, pending));
  const stored = pendingPayment(buyer, listing);
  if (stored.peek()?.envelope !== pending.envelope) return;
  if (isPaid) return showPaid(purchase);
  if (hasEnded(pending.untilMs)) {
    stored.value = null;
    notify(t("shop.pay.failed"), "error");
  }
}

async function hadTurn(buyer: string, { signed }: Pending): Promise<boolean> {
  if (!signed) return true;
  const proven = await provenAccount(api, network, buyer).catch(() => null);
  return (
    proven?.keys.some(({ key, hasUsed }) => key === signed.key && hasUsed(signed.nonce)) ?? false
  );
}
