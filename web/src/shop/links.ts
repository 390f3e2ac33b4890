// The shop's views stand in the address, such as #/shop/listing/7 or #/shop?words=lamp.

import { computed, signal } from "@preact/signals";

const hash = signal(location.hash);

addEventListener("hashchange", () => (hash.value = location.hash));

/** The parts of the address after #/shop, and its query. */
export const place = computed(() => {
  const [path = "", query = ""] = hash.value.split("?");
  return { parts: path.split("/").slice(2), query };
});

export function shopLink(...parts: (string | number)[]): string {
  return ["#/shop", ...parts.map(encodeURIComponent)].join("/");
}

export function searchLink(filters: Record<string, string | undefined>): string {
  const given = Object.entries(filters).flatMap(([name, text]) => (text ? [[name, text]] : []));
  return `#/shop?${new URLSearchParams(given)}`;
}
