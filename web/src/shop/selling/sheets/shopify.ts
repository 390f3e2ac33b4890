// Shopify's export of products, with its old or its new column names, in our own columns.

import type { Cells } from "./table.ts";

export const COLUMNS = {
  option1_value: [],
  option2_value: [],
  option3_value: [],
  published: ["published_on_online_store"],
  inventory_tracker: ["variant_inventory_tracker"],
  requires_shipping: ["variant_requires_shipping"],
  variant_image: ["variant_image_url"],
};
export const MARKS = ["body_html", "url_handle", "option1_value", "variant_price"];
/** By how the category of Shopify begins; the first that fits. */
const CATEGORIES = Object.entries({
  apparel: "clothing",
  luggage: "clothing",
  "arts & entertainment > hobbies & creative arts > collectibles": "collectibles",
  art: "art",
  cameras: "electronics",
  electronics: "electronics",
  food: "food",
  health: "health",
  furniture: "home",
  hardware: "home",
  home: "home",
  "media > books": "books",
  media: "media",
  services: "services",
  software: "software",
  sport: "sports",
  toys: "toys",
  vehicles: "vehicles",
});
const FALSE = /^(false|falsch|falso|faux|onwaar|no|0)$/i; // as spreadsheets save it
const UNSEEN = /<!--.*?(-->|$)|<(script|style)\b.*?(<\/\2>|$)/gis;
const TAG = /<(\/?)([a-z][a-z0-9]*)\b[^<>]*>/gi;
const BLOCK = /^(p|div|h\d|ul|ol|table|blockquote)$/i;
const OPENINGS = new Map(Object.entries({ br: "\n", li: "\n- ", tr: "\n", td: " ", th: " " }));

const entities = new Map<string, string>();

/** A row of Shopify as one of ours. */
export function ownCells(cells: Cells): Cells {
  const own: Cells = { ...cells, description: htmlText(cells.description ?? "") };
  const options = [1, 2, 3].map((at) => cells[`option${at}_value`]).filter(Boolean);
  if (options[0]) own.variant = /^default title$/i.test(options[0]) ? "" : options.join(" / ");
  const path = cells.category?.toLowerCase();
  const fitting = CATEGORIES.find(([start, ours]) => path?.startsWith(start) || path === ours);
  if (path) own.category = fitting?.[1] ?? "other";
  if (FALSE.test(cells.published ?? "")) own.status = "draft";
  if (cells.title && FALSE.test(cells.requires_shipping ?? "")) own.kind ||= "digital";
  const isOversold = cells.stock?.startsWith("-");
  if (isOversold || cells.stock === "0") own.stock = cells.inventory_tracker === "" ? "" : "0";
  return own;
}

/** The words of an HTML fragment, with its paragraphs and lists. */
function htmlText(body: string): string {
  const seen = body.replace(UNSEEN, "");
  return (seen.search(TAG) < 0 ? seen : seen.replaceAll("\n", " ").replace(TAG, tagText))
    .replace(/&#?\w{1,32};/g, entityText)
    .replace(/[ \t\xa0]+/g, " ")
    .replace(/ ?\n ?/g, "\n")
    .replace(/\n-\n+/g, "\n- ")
    .replace(/\n{3,}/g, "\n\n")
    .trim();
}

function tagText(_tag: string, slash: string, name: string): string {
  if (BLOCK.test(name)) return "\n\n";
  return slash ? "" : (OPENINGS.get(name.toLowerCase()) ?? "");
}

/** The browser knows all entities. It gets to parse nothing else of a file. */
function entityText(entity: string): string {
  const text =
    entities.get(entity) ??
    new DOMParser().parseFromString(`<body>${entity}`, "text/html").body.textContent;
  entities.set(entity, text);
  return text;
}
