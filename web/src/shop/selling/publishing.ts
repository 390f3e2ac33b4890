// Turns a listing into a draft, and a draft into a bundle and an action.

import { addressBytes, encoders, formatUnits, parseUnits, queries } from "@outcry/protocol";
import { cidText, getFile } from "@outcry/protocol/chat";
import * as shop from "@outcry/protocol/shop";
import { api } from "../../app/connection.ts";
import { tokenOf } from "../../app/tokens.ts";
import { unlockShopKey } from "../key.ts";
import { presentTrader, send, store } from "../sending.ts";
import { costOf, countOf, countriesOf, type Draft, type Origin, tagsOf } from "./draft.ts";
import { allowance, DAY_MS, STOCK_MAX } from "./limits.ts";
import { cleanPicture } from "./pictures.ts";
import type { Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

/** The drafts that were sent. If the answer was lost, a second try must not list one twice. */
const sent = new WeakSet<Draft>();

/** The draft that publishes one of the seller's listings again as it is. */
export async function draftOf(number: number, { nowMs }: Tariff): Promise<Draft> {
  const view = await queries.marketplace.listing(api, { number });
  if (view.state !== "open" || view.seller.address !== presentTrader().account)
    throw new Error(t("selling.notYours", { number }));
  const { document: found, body } = await shop.unpackBundle(await getFile(api, view.bundle));
  const document = shop.readListing(found);
  const described = shop.filesOfListing(document);
  const files = shop.splitFiles(body, described);
  const entries = new Map(files.map((file, at) => [file, described[at]]));
  const rest = body.slice(new Blob(files).size);
  const thumbnail = document.thumbnail ? files.shift() : undefined;
  const { decimals } = tokenOf(view.token);
  const isPremium = Number(view.premium_until_ms) >= Number(view.expires_ms);
  const days = Math.ceil((Number(view.expires_ms) - nowMs) / DAY_MS);
  return {
    ...document,
    kind: view.kind as Draft["kind"],
    category: view.category as Draft["category"],
    tags: document.tags.join(", "),
    token: view.token,
    variants: view.variants.map(({ price, stock }, at) => ({
      name: document.variants[at] ?? String(at + 1),
      price: formatUnits(price, decimals),
      stock: String(stock),
      place: at,
    })),
    shipping: view.shipping.map((price, at) => ({
      name: String(at + 1),
      ...document.shipping[at],
      price: formatUnits(price, decimals),
      countries: document.shipping[at]?.countries.join(" ") ?? "",
    })),
    handling_days: String(view.handling_days),
    pictures: files.slice(0, document.pictures.length),
    attachments: files.slice(document.pictures.length),
    arbiters: view.arbiters.map(({ address }) => address),
    needsClaim: view.requirement !== null,
    age: String(view.requirement?.age ?? 0),
    residences: view.requirement?.countries.join(" ") ?? "",
    issuers: view.requirement?.issuers.map(Number) ?? [],
    days: String(Math.min(days, allowance(isPremium).days)),
    isPremium,
    origin: { view, document, entries, thumbnail, rest },
  };
}

/** Publish a draft without problems, for no more than its `costOf`. */
export async function publish(draft: Draft, tariff: Tariff): Promise<void> {
  const { document, content } = await pack(draft, (await unlockShopKey()).public);
  const bundle = await store(content);
  if (sent.has(draft) && !draft.origin && (await isListed(bundle))) return;
  const { number, changes, sold } = await salesSince(draft.origin);
  const token = tokenOf(draft.token);
  const units = (price: string) => parseUnits(price, token.decimals) ?? 0n;
  const variants = draft.variants.map(({ name, price, stock, place }) => {
    const id = shop.variantId(name);
    const left = countOf(stock) - (sold[place] ?? 0);
    return [id, units(price), Math.min(Math.max(0, left), STOCK_MAX)] as const;
  });
  const claim = [countOf(draft.age), countriesOf(draft.residences), draft.issuers] as const;
  const terms = [
    document,
    bundle,
    draft.kind,
    draft.category,
    token.id,
    variants,
    draft.shipping.map(({ price }) => units(price)),
    countOf(draft.handling_days),
    draft.arbiters.map((address) => addressBytes(address)),
    draft.needsClaim ? claim : null,
  ] as const;
  const { storage, premium } = costOf(draft, tariff);
  const [days, fee] = [countOf(draft.days), storage + premium];
  sent.add(draft);
  await send([encoders.setListing(number, changes, terms, days, draft.isPremium, fee)]);
}

async function pack(draft: Draft, seller_key: string): Promise<shop.Bundle> {
  const { origin, pictures, attachments, description, condition, language, returns } = draft;
  const describe = async (file: File) => origin?.entries.get(file) ?? shop.describeFile(file);
  const [cover] = pictures;
  const isSameCover = cover && origin?.entries.get(cover) === origin?.document.pictures[0];
  const thumbnail =
    (isSameCover && origin?.thumbnail) || (cover && (await cleanPicture(cover, "thumbnail")));
  const document = {
    ...origin?.document,
    ...{ title: draft.title.trim(), seller_key, description, condition, language, returns },
    handle: draft.handle,
    tags: tagsOf(draft.tags),
    variants: draft.variants.map(({ name }) => name),
    shipping: draft.shipping.map(({ price: _, countries, ...option }) => ({
      ...option,
      countries: countriesOf(countries),
    })),
    thumbnail: thumbnail ? await describe(thumbnail) : null,
    pictures: await Promise.all(pictures.map(describe)),
    attachments: await Promise.all(attachments.map(describe)),
  };
  const files = [thumbnail, ...pictures, ...attachments, origin?.rest];
  return shop.packBundle(
    document,
    files.filter((file) => file !== undefined),
  );
}

/** The pieces of each variant that were sold during an edit, which must not come back with it. */
async function salesSince(origin: Origin | null) {
  if (!origin) return { number: 0, changes: 0, sold: [] };
  const { number, revision, variants } = origin.view;
  const now = await queries.marketplace.listing(api, { number });
  if (now.revision !== revision) throw new Error(t("selling.revised"));
  const sold = variants.map(({ stock }, at) => Number(stock) - Number(now.variants[at]?.stock));
  return { number: Number(number), changes: Number(now.changes), sold };
}

async function isListed([cid]: shop.FileToLease): Promise<boolean> {
  const seller = presentTrader().account;
  const { listings } = await queries.marketplace.search(api, { seller, order: "newest" });
  return listings.some(({ bundle }) => bundle === cidText(cid));
}
