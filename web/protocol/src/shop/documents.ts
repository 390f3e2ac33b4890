// The marketplace's documents, as `features.marketplace.types.documents`. Anybody can write one, so
// a known field of another type or length is emptied or cut. Unknown fields stay, for an edit.

import { sha256 } from "@noble/hashes/sha2.js";
import { hex } from "../codec.ts";

export const LABEL_CHARS_MAX = 255;
export const REMARK_CHARS_MAX = 1_500;
export const DESCRIPTION_CHARS_MAX = 10_000;
const LIST_ITEMS_MAX = 250; // the longest list of any document

export type BundledFile = ReturnType<typeof fileIn>;
export type ListingDocument = ReturnType<typeof readListing>;
export type ProfileDocument = ReturnType<typeof readProfile>;
export type OrderNote = ReturnType<typeof readOrderNote>;
export type DeliveryNote = ReturnType<typeof readDeliveryNote>;

export function readListing(found: unknown) {
  const fields = fieldsIn(found);
  return {
    ...fields,
    title: textIn(fields.title),
    seller_key: textIn(fields.seller_key),
    description: textIn(fields.description, DESCRIPTION_CHARS_MAX),
    tags: listIn(fields.tags, textIn),
    condition: textIn(fields.condition),
    language: textIn(fields.language),
    returns: textIn(fields.returns, REMARK_CHARS_MAX),
    handle: textIn(fields.handle),
    variants: listIn(fields.variants, textIn),
    shipping: listIn(fields.shipping, shippingIn),
    thumbnail: fields.thumbnail ? fileIn(fields.thumbnail) : null,
    pictures: listIn(fields.pictures, fileIn),
    attachments: listIn(fields.attachments, fileIn),
  };
}

export function readProfile(found: unknown) {
  const fields = fieldsIn(found);
  return {
    ...fields,
    about: textIn(fields.about, REMARK_CHARS_MAX),
    location: textIn(fields.location),
    picture: fields.picture ? fileIn(fields.picture) : null,
  };
}

export function readOrderNote(found: unknown) {
  const { buyer_key, address, message } = fieldsIn(found);
  return {
    buyer_key: textIn(buyer_key),
    address: textIn(address, REMARK_CHARS_MAX),
    message: textIn(message, REMARK_CHARS_MAX),
  };
}

export function readDeliveryNote(found: unknown) {
  const { message, goods } = fieldsIn(found);
  return { message: textIn(message, REMARK_CHARS_MAX), goods: listIn(goods, fileIn) };
}

/** The files of a listing in the order of its bundle. */
export function filesOfListing({ thumbnail, pictures, attachments }: ListingDocument) {
  return [...(thumbnail ? [thumbnail] : []), ...pictures, ...attachments];
}

/** The id that a variant keeps through revisions. */
export function variantId(name: string): number {
  return Number(hex(sha256(new TextEncoder().encode(name)).subarray(0, 4)));
}

function shippingIn(found: unknown) {
  const fields = fieldsIn(found);
  return { ...fields, name: textIn(fields.name), countries: listIn(fields.countries, textIn) };
}

function fileIn(found: unknown) {
  const fields = fieldsIn(found);
  const size = Number.isSafeInteger(fields.size) ? Math.max(0, Number(fields.size)) : 0;
  return { ...fields, name: textIn(fields.name), size, cid: textIn(fields.cid) };
}

function fieldsIn(found: unknown): Record<string, unknown> {
  return typeof found === "object" ? { ...found } : {};
}

function textIn(found: unknown, charsMax = LABEL_CHARS_MAX): string {
  return typeof found === "string" ? [...found].slice(0, charsMax).join("") : "";
}

function listIn<T>(found: unknown, read: (item: unknown) => T): T[] {
  return Array.isArray(found) ? found.slice(0, LIST_ITEMS_MAX).map((item) => read(item)) : [];
}
