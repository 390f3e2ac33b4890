// The products of a CSV file and the problems of its rows, as the SDK's `read_products` finds them.
// Rows with one handle are one product. Each of them can add a variant, pictures and a way to ship.

import { formatUnits, parseUnits } from "@outcry/protocol";
import * as limits from "../limits.ts";
import * as shopify from "./shopify.ts";
import { type Cells, decimalSign, plainNumber, type Row, readSheet } from "./table.ts";

const ROWS_MAX = 50_000;
/** With the other names that they can have. */
const COLUMNS = {
  handle: ["url_handle"],
  title: ["name"],
  description: ["body_html"],
  category: ["product_category"],
  kind: [],
  tags: [],
  condition: ["google_shopping_condition"],
  language: [],
  returns: [],
  token: ["currency"],
  handling_days: [],
  status: [],
  variant: [],
  price: ["variant_price"],
  stock: ["quantity", "inventory_quantity", "variant_inventory_qty"],
  pictures: ["picture", "images", "image", "image_src", "product_image_url"],
  shipping: [],
  shipping_price: [],
  countries: [],
};
const TEXT_CHARS_MAX: Record<string, number> = {
  title: limits.LABEL_CHARS_MAX,
  description: limits.DESCRIPTION_CHARS_MAX,
  condition: limits.LABEL_CHARS_MAX,
  language: limits.LABEL_CHARS_MAX,
  returns: limits.REMARK_CHARS_MAX,
};
const STATUSES = ["active", "draft", "archived", "unlisted"];
const SIGNS: Cells = { $: "USD", US$: "USD", "€": "EUR", "£": "GBP", "¥": "JPY", "₹": "INR" };
const SUM = /^((grand |sub)?total|sum(me)?|gesamt):?$/i;
const MONEY = /^([^\p{Nd}.,#=(-]*)(.*\p{Nd})([^\p{Nd}.,-]*)$/u;

type TextKind = "missing" | "long" | "choice" | "differs" | "twice" | "country" | "many" | "sum";
type NumberKind = "count" | "amount" | "ambiguous" | "currency" | "cheap";
type RemarkKind = "cut" | "assumed" | "ignored" | "address";

/** A problem with a cell, or a remark on it. Row 0 is the head. */
export interface RowNote {
  row: number;
  column: string;
  kind: TextKind | NumberKind | RemarkKind | "other" | "absent" | "token";
  value?: string;
  limit?: string | number;
}

/** A future listing. `fields` has only what the file says; prices are in units of its token. */
export interface Product {
  row: number;
  handle: string;
  token: string;
  fields: Record<string, string | number | string[]>;
  variants: Map<string, [price: bigint, stock: number]>;
  shipping: Map<string, [price: bigint, countries: string[]]>;
  /** The row that names each. */
  pictures: Map<string, number>;
}

export interface Products {
  products: Product[];
  drafts: string[];
  problems: RowNote[];
  remarks: RowNote[];
}

export interface SheetTerms {
  tokens: Record<string, readonly [decimals: number, priceMin: bigint]>;
  /** That of rows which name none. */
  token: string;
  isPremium: boolean;
}

/** Check all rows of a file. Throws `Unreadable` if it is no table of products. */
export function readProducts(text: string, given: SheetTerms): Products {
  const sheet = readSheet(text, { ...COLUMNS, ...shopify.COLUMNS }, ["title", "price"], ROWS_MAX);
  const found: Products = { products: [], drafts: [], problems: [], remarks: [] };
  const isShopify = shopify.MARKS.some((name) => sheet.head.has(name));
  for (const [name, column] of isShopify ? [] : sheet.head)
    if (name && !Object.hasOwn(COLUMNS, column))
      found.remarks.push({ row: 0, column: name, kind: "ignored" });
  const prices = sheet.rows.flatMap(([, cells]) => [cells.price, cells.shipping_price]);
  const sign = decimalSign(prices.map((price = "") => money(price)[0]));
  const groups = new Map<string, Row[]>();
  let handle = "";
  for (const [row, cells] of sheet.rows) {
    if (!cells.handle && SUM.test(cells.title ?? ""))
      found.problems.push({ row, column: "title", kind: "sum", value: cells.title });
    handle = handleOf(cells.handle || cells.title || handle);
    if (!groups.has(handle)) groups.set(handle, []);
    groups.get(handle)?.push([row, isShopify ? shopify.ownCells(cells) : cells]);
  }
  for (const [name, rows] of groups) new ProductReader(found, given, sign, rows).read(name);
  found.problems.sort((one, other) => one.row - other.row);
  return found;
}

/** A handle or a title in the spelling by which products and listings are compared. */
export function handleOf(text: string): string {
  return text.normalize().trim().toLowerCase().replace(/\s+/g, "-");
}

/** The different items of a list. */
export function itemsOf(text: string, between: RegExp): string[] {
  return [...new Set(text.split(between).map((item) => item.trim()))].filter(Boolean);
}

function money(cell: string): [number: string, currency: string] {
  const parts = cell.length <= limits.LABEL_CHARS_MAX ? MONEY.exec(cell) : null;
  const [, before = "", number = cell, after = ""] = parts ?? [];
  return [number, (before + after).trim().toUpperCase()];
}

function scaled(number: string, decimals: number): bigint | null {
  return /^\d{1,30}(\.\d{1,30})?$/.test(number) ? parseUnits(number, decimals) : null;
}

/** Adds the product of some rows to what was found, with its problems. */
class ProductReader {
  readonly #found: Products;
  readonly #given: SheetTerms;
  readonly #sign: string | null;
  readonly #rows: Row[];
  readonly #first: number;
  #row: number;

  constructor(found: Products, given: SheetTerms, sign: string | null, rows: Row[]) {
    [this.#found, this.#given, this.#sign, this.#rows] = [found, given, sign, rows];
    this.#first = this.#row = rows[0]?.[0] ?? 0;
  }

  read(handle: string): void {
    if (!["", "active"].includes(this.#choice("status", STATUSES))) {
      this.#found.drafts.push(handle);
      return;
    }
    const product: Product = {
      row: this.#first,
      token: this.#choice("token", Object.keys(this.#given.tokens)) || this.#given.token,
      handle: this.#text("handle", handle),
      fields: this.#fields(),
      variants: new Map(),
      shipping: new Map(),
      pictures: new Map(),
    };
    for (const [row, cells] of this.#rows) {
      this.#row = row;
      this.#addVariant(product, cells);
      this.#addShipping(product, cells);
    }
    this.#row = this.#first;
    this.#addPictures(product);
    this.#checkCounts(product);
    this.#found.products.push(product);
  }

  #fields(): Product["fields"] {
    const fields: Product["fields"] = {};
    for (const column in TEXT_CHARS_MAX) fields[column] = this.#text(column, this.#shared(column));
    fields.category = this.#choice("category", limits.CATEGORIES);
    fields.kind = this.#choice("kind", limits.KINDS);
    const tags = this.#cut("tags", itemsOf(this.#shared("tags"), /[,;\n]/), limits.TAGS_MAX);
    if (tags.length > 0) fields.tags = tags.map((tag) => this.#text("tags", tag));
    const days = this.#shared("handling_days");
    if (days) fields.handling_days = this.#count("handling_days", days, limits.HANDLING_DAYS_MAX);
    return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== ""));
  }

  #addVariant(product: Product, { variant = "", price = "", stock }: Cells): void {
    const name = this.#text("variant", variant);
    if (!(name || stock || price)) return;
    if (product.variants.has(name)) this.#refuse("variant", "twice", name || product.handle);
    if (!stock) this.#found.remarks.push({ row: this.#row, column: "stock", kind: "assumed" });
    const units = this.#units("price", price, product.token);
    product.variants.set(name, [units, this.#count("stock", stock || "1", limits.STOCK_MAX)]);
  }

  #addShipping(product: Product, { shipping, shipping_price = "", countries = "" }: Cells): void {
    const codes = itemsOf(countries.toUpperCase(), /[,;\s]/);
    if (!(shipping || shipping_price || codes.length > 0)) return;
    const wrong = codes.find((code) => !limits.COUNTRY.test(code));
    if (wrong) this.#refuse("countries", "country", wrong);
    const name = this.#text("shipping", shipping || "Standard");
    const units = this.#units("shipping_price", shipping_price, product.token);
    const earlier = product.shipping.get(name);
    if (!earlier) product.shipping.set(name, [units, codes]);
    else if (String(earlier) !== String([units, codes])) this.#refuse("shipping", "twice", name);
  }

  #addPictures(product: Product): void {
    const named = new Map<string, number>();
    for (const column of ["pictures", "variant_image"])
      for (const [row, cells] of this.#rows)
        for (const name of itemsOf(cells[column] ?? "", /[;|\n]|,\s/))
          named.set(name, named.get(name) ?? row);
    const { pictures } = limits.allowance(this.#given.isPremium);
    product.pictures = new Map(this.#cut("pictures", [...named], pictures));
  }

  #checkCounts({ fields, variants, shipping }: Product): void {
    const most = limits.allowance(this.#given.isPremium).variants;
    if (!fields.title) this.#refuse("title", "missing");
    if (variants.size === 0) this.#refuse("price", "missing");
    if (variants.size > most) this.#refuse("variant", "many", "", most);
    if (shipping.size > limits.SHIPPING_MAX)
      this.#refuse("shipping", "many", "", limits.SHIPPING_MAX);
  }

  /** The value that a column has for the whole product. Later problems name its row. */
  #shared(column: string): string {
    const [first, ...others] = this.#rows.filter(([, cells]) => cells[column]);
    const shared = first?.[1][column] ?? "";
    this.#row = first?.[0] ?? this.#first;
    for (const [row, { [column]: value }] of others)
      if (value?.toLowerCase() !== shared.toLowerCase())
        this.#found.problems.push({ row, column, kind: "differs", value, limit: this.#row });
    return shared;
  }

  #choice(column: string, choices: readonly string[]): string {
    const value = this.#shared(column);
    const chosen = choices.find((choice) => choice.toLowerCase() === value.toLowerCase());
    if (value && !chosen) this.#refuse(column, "choice", value, choices.join(", "));
    return chosen ?? "";
  }

  #text(column: string, value: string): string {
    const most = TEXT_CHARS_MAX[column] ?? limits.LABEL_CHARS_MAX;
    if ([...value].length > most) this.#refuse(column, "long", "", most);
    return value.normalize();
  }

  #cut<T>(column: string, items: T[], limit: number): T[] {
    const row = this.#row;
    if (items.length > limit) this.#found.remarks.push({ row, column, kind: "cut", limit });
    return items.slice(0, limit);
  }

  #count(column: string, cell: string, most: number): number {
    const number = plainNumber(cell, this.#sign);
    if (number === null) return Number(this.#refuse(column, "ambiguous", cell));
    const count = scaled(number, 0) ?? Infinity;
    return Number(count > most ? this.#refuse(column, "count", cell, most) : count);
  }

  #units(column: string, cell: string, token: string): bigint {
    const [written, currency] = money(cell);
    const [decimals, least] = this.#given.tokens[token] ?? [0, 0n];
    if (!cell) return this.#refuse(column, "missing");
    if (!["", token].includes(currency) && !token.startsWith(SIGNS[currency] ?? " "))
      return this.#refuse(column, "currency", cell, token);
    const number = plainNumber(written, this.#sign);
    if (number === null) return this.#refuse(column, "ambiguous", cell);
    const units = scaled(number, decimals);
    if (units === null) return this.#refuse(column, "amount", cell, decimals);
    if (column === "price" && units < least)
      this.#refuse(column, "cheap", cell, formatUnits(least, decimals));
    return units;
  }

  /** Note a problem of the present row; 0 stands for its number. */
  #refuse(column: string, kind: RowNote["kind"], value = "", limit: string | number = ""): bigint {
    this.#found.problems.push({ row: this.#row, column, kind, value, limit });
    return 0n;
  }
}
