// The limits of a listing, as `features.marketplace.types` has them.

export { DESCRIPTION_CHARS_MAX, LABEL_CHARS_MAX, REMARK_CHARS_MAX } from "@outcry/protocol/shop";

export const DAY_MS = 86_400_000;
export const TAGS_MAX = 20;
export const STOCK_MAX = 1_000_000;
export const SHIPPING_MAX = 8;
export const DESTINATIONS_MAX = 250;
export const HANDLING_DAYS_MAX = 60;
export const ATTACHMENTS_MAX = 4;
export const ARBITERS_MAX = 3;
export const AGE_MAX = 99;
export const RESIDENCES_MAX = 64;
export const ISSUERS_MAX = 8;
/** No buyer lives in UK, which is GB, or in EU. */
export const COUNTRY = /^(?!UK|EU)[A-Z]{2}$/;
export const KINDS = ["goods", "digital", "service"] as const;
export const CATEGORIES = [
  ...(["art", "books", "clothing", "collectibles", "electronics", "food", "health"] as const),
  ...(["home", "media", "services", "software", "sports", "toys", "vehicles", "other"] as const),
] as const;

/** The most that a listing can have. */
export function allowance(isPremium: boolean) {
  return isPremium
    ? { days: 365, variants: 100, pictures: 48, bytes: 64 * 2 ** 20 }
    : { days: 90, variants: 32, pictures: 12, bytes: 16 * 2 ** 20 };
}
