// Every word that people see or hear comes from a file texts.json.
//
//   t("orders.cancelled", { count: 3 })
//
// An area that is loaded on demand has such a file of its own, and beside it a texts.ts with
//
//   export const { t, hasText } = withTexts(own);

import shared from "../texts.json" with { type: "json" };

export type TextKey = keyof typeof shared;

/** The functions that read the shared texts and an area's own. */
export function withTexts<Own extends string>(own: Record<Own, string>) {
  const texts = { ...shared, ...own } as Record<TextKey | Own, string>;
  return {
    /** The text of a key, with each `{name}` filled in. */
    t: (key: TextKey | Own, values: Record<string, string | number | bigint> = {}): string =>
      texts[key].replace(/\{(\w+)\}/g, (whole, name) => String(values[name] ?? whole)),
    /** Whether there is a text for a key that was put together from a node's words. */
    hasText: (key: string): key is TextKey | Own => Object.hasOwn(texts, key),
  };
}

export const { t, hasText } = withTexts<never>({});
