// Sales as a table, with the columns and words of `outcry shop export`.

import { type Api, formatUnits, type PurchaseView, queries } from "@outcry/protocol";

const PAGES_MAX = 10_000;
const PAGE_ITEMS = 100;
const TEXTS = ["state", "listing", "title", "variant", "quantity", "shipping", "token"] as const;
const AMOUNTS = ["total", "refunded", "commission", "arbiter_fee", "proceeds"] as const;
const HEAD = ["purchase", "paid_utc", "changed_utc", "buyer", ...TEXTS, ...AMOUNTS];
const STEERING = /(?!\s)\p{Cc}|\p{Bidi_Control}|[\u206a-\u206f\ufeff\ufff9-\ufffb]/gu;
/** Also after a separator: a spreadsheet that expects the other one begins a cell there. */
const FORMULA = /(^|[,;])(?=[ "]*[=+\-@＝＋－＠])/g;

/** All stored sales, newest first. The network has `forgotten` so many purchases and sales. */
export async function readSales(api: Api, address: string) {
  const found = { sales: [] as PurchaseView[], forgotten: 0 };
  let before: number | undefined;
  for (let count = 0; count < PAGES_MAX; count++) {
    const asked = { address, role: "seller", before, limit: PAGE_ITEMS } as const;
    const page = await queries.marketplace.purchases(api, asked);
    found.sales.push(...page.purchases);
    found.forgotten = Number(page.forgotten);
    if (page.next === null) break;
    before = Number(page.next);
  }
  return found;
}

export function salesCsv(
  sales: PurchaseView[],
  decimalsOf: (token: string) => number,
  point: string,
) {
  const rows = sales.map((sale) => [
    ...[sale.number, utc(sale.paid_ms), utc(sale.changed_ms), sale.buyer.address].map(inert),
    ...TEXTS.map((name) => inert(sale[name])),
    ...AMOUNTS.map((name) => formatUnits(sale[name], decimalsOf(sale.token)).replace(".", point)),
  ]);
  const separator = point === "," ? ";" : ",";
  const quoted = (cell: string) =>
    cell.includes('"') || cell.includes(separator) ? `"${cell.replaceAll('"', '""')}"` : cell;
  return [HEAD, ...rows].map((cells) => `${cells.map(quoted).join(separator)}\n`).join("");
}

function utc(timeMs: number | string): string {
  return new Date(Number(timeMs)).toISOString().slice(0, 19).replace("T", " ");
}

function inert(value: string | number): string {
  return String(value).replace(STEERING, "").replace(/\s+/g, " ").trim().replace(FORMULA, "$1'");
}
