// Pays for an item. That can move money to anybody, so the wallet authorizes a key for it.

import {
  type Action,
  addressBytes,
  type Conversion,
  encoders,
  Refused,
  type Trader,
} from "@outcry/protocol";
import { cidBytes } from "@outcry/protocol/chat";
import { type FileToLease, packBundle, sealBundle } from "@outcry/protocol/shop";
import { presentOwner } from "../../account/owner.ts";
import { explain, notify } from "../../app/notices.ts";
import { tokenOf } from "../../app/tokens.ts";
import type { Spending } from "../../liquidity/sending.ts";
import { drawing } from "../../orders/margin/backing.ts";
import { carryOutAll, inTurn } from "../../orders/sending.ts";
import { unlockShopKey } from "../key.ts";
import { type Cost, payAs, withPayer } from "../payer.ts";
import { refreshAll } from "../refreshing.ts";
import { failInOwnWords, store } from "../sending.ts";
import { t } from "../texts.ts";
import { checkedAddress } from "./destination.ts";
import type { Item } from "./Offer.tsx";
import { newestPurchase, pendingPayment, showPaid } from "./pending.ts";

export interface Order extends Item {
  shipping: number;
  total: bigint;
  /** Empty to have one drawn. */
  arbiter: string;
  address: string;
  /** Needed if the shipping option serves only some countries. */
  country: string;
  message: string;
  conversion: Conversion | null;
  /** The buyer's newest purchase of this listing when the checkout began, or 0. */
  after: number;
}

/** Pay once, show the purchase, and open its room. */
export async function pay(order: Order, spending: Spending): Promise<void> {
  const { view, document, country, message, after } = order;
  const served = document.shipping[order.shipping]?.countries ?? [];
  const address = view.kind === "goods" ? checkedAddress(order.address, country, served) : "";
  const owner = presentOwner();
  const { content } = packBundle({ buyer_key: (await unlockShopKey()).public, address, message });
  const note = await store(await sealBundle(content, document.seller_key));
  const submit = (payer: Trader) => {
    const funding = spending.flatMap(([token, units]) => drawing(token, units));
    return carryOutAll(funding, () => submitOnce(payer, order, note));
  };
  await withPayer(owner, (payer) => inTurn(() => submit(payer)))
    .catch(failInOwnWords)
    .finally(refreshAll);
  const purchase = await newestPurchase(owner.account, view.number, after);
  if (!purchase) throw new Error(t("shop.pay.pending"));
  showPaid(purchase);
  import("../purchases/groups.ts")
    .then(({ foundGroup }) => foundGroup(purchase, [address, message]))
    .catch(() => notify(t("shop.room.failed")));
}

function actionOf(order: Order, note: FileToLease): Action {
  const { view, arbiter, conversion } = order;
  return encoders.buyItem(
    BigInt(view.number),
    BigInt(view.revision),
    addressBytes(view.seller.address),
    cidBytes(view.document),
    order.variant,
    order.quantity,
    order.shipping,
    tokenOf(view.token).id,
    order.total,
    arbiter ? addressBytes(arbiter) : null,
    note,
    conversion && [conversion.token, conversion.markets, BigInt(conversion.give)],
  );
}

function costOf({ view, total, conversion }: Order): Cost {
  return [tokenOf(conversion?.token ?? view.token), BigInt(conversion?.give ?? total)];
}

/** Send a payment, unless another tab has sent one since the checkout began. */
async function submitOnce(payer: Trader, order: Order, note: FileToLease) {
  const [listing, { after }] = [order.view.number, order];
  const key = await (await payer.rights()).proven();
  const earlier = await newestPurchase(payer.account, listing, after);
  const pending = pendingPayment(payer.account, listing);
  if (earlier || pending.peek()) throw new Error(t("shop.pay.elsewhere"));
  if (!key) throw new Error(t("shop.pay.failed"));
  const remember = (envelope: string, nonce: number) => {
    pending.value = { envelope, after, untilMs: key.expiresMs, signed: { key: key.key, nonce } };
  };
  remember("", key.nextNonce);
  try {
    await payAs(payer, actionOf(order, note), costOf(order), remember);
  } catch (error) {
    if (!(error instanceof Refused) || error.isInDoubt) {
      throw new Error(`${explain(error)} ${t("shop.pay.pending")}`);
    }
    pending.value = null;
    throw error;
  }
}
