// Reads sealed bundles, and seals a delivery to the key in the buyer's note.

import { type Action, encoders, type PurchaseView, type Units } from "@outcry/protocol";
import { FILE_BYTES_MAX, getFile } from "@outcry/protocol/chat";
import {
  DOCUMENT_BYTES_MAX,
  describeFile,
  openBundle,
  packBundle,
  readOrderNote,
  type ShopKey,
  sealBundle,
  unpackBundle,
} from "@outcry/protocol/shop";
import { api } from "../../app/connection.ts";
import { feeMax } from "../../app/pricing.ts";
import { moneyNeeded } from "../../orders/wording.ts";
import { unlockShopKey } from "../key.ts";
import { readTariff } from "../selling/tariff.ts";
import { store } from "../sending.ts";
import { t } from "../texts.ts";

const GOODS_MAX = 48;
const GOODS_BYTES_MAX = 0.999 * FILE_BYTES_MAX; // the rest is for the message and the encryption
const STORED_MONTHS = 2;
const GB = 1e9;

export async function fetchSealed(cid: string, key: ShopKey) {
  return unpackBundle(await openBundle(await getFile(api, cid), key));
}

/** As `fetchSealed`, for the delivery of a purchase, which can be too large for a tab. */
export function fetchDelivery(number: Units, cid: string, key: ShopKey) {
  return fetchSealed(cid, key).catch((error) => {
    if (!(error instanceof RangeError)) throw error;
    throw new RangeError(t("shop.delivery.tooLarge.download", { number }));
  });
}

/** The most that storing a delivery with these files costs, whatever its message is. */
export async function deliveryFee(goods: readonly File[]) {
  if (goods.length === 0) return { units: 0n, text: "" };
  const tariff = await readTariff();
  const bytes = goods.reduce((sum, { size }) => sum + size, DOCUMENT_BYTES_MAX);
  const units = feeMax(tariff, (tariff.storage * STORED_MONTHS * bytes) / GB);
  return { units, text: moneyNeeded(units, tariff.stake) };
}

/** Store the delivery, if there is one, and return the action that ships with it. */
export async function shipping(
  { number, note }: PurchaseView,
  message: string,
  files: readonly File[],
  fee: bigint,
): Promise<Action> {
  if (!note || (!message && !files.length)) return encoders.shipPurchase(BigInt(number), null, 0);
  if (files.length > GOODS_MAX)
    throw new RangeError(t("shop.delivery.tooMany", { count: GOODS_MAX }));
  if (new Blob([...files]).size > GOODS_BYTES_MAX)
    throw new RangeError(t("shop.delivery.tooLarge.ship", { number }));
  const { buyer_key } = readOrderNote((await fetchSealed(note, await unlockShopKey())).document);
  const { content } = packBundle(
    { message, goods: await Promise.all(files.map(describeFile)) },
    files,
  );
  return encoders.shipPurchase(
    BigInt(number),
    await store(await sealBundle(content, buyer_key)),
    fee,
  );
}
