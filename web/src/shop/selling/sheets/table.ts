// Tables as spreadsheets save them, read as by `primitives.text.tables.read_sheet`.

const HEAD_LINES_MAX = 20; // the head is looked for in so many
const SEPARATORS = [",", ";", "\t", "|"];
const SPACED = /^\d{1,3}([ '’]\d{3})+([.,]\d+)?$/;
/** By the sign before the decimals. */
const NUMBERS = {
  ".": /^(\d+|[1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?$/,
  ",": /^(\d+|[1-9]\d{0,2}(?:\.\d{3})+)(?:,(\d+))?$/,
};

export type Cells = Record<string, string>;
export type Row = readonly [row: number, cells: Cells];
export type Columns = Record<string, readonly string[]>;

/** The file is no table of products. */
export class Unreadable extends Error {
  readonly kind: "binary" | "head" | "twice" | "quote" | "cells" | "rows" | "empty";
  readonly row: number;

  constructor(kind: Unreadable["kind"], row = 0) {
    super(kind);
    this.kind = kind;
    this.row = row;
  }
}

/** The text of a file in Unicode, or else in the code page of Western Europe. */
export function textOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || second === 0;
  const isBig = (first === 0xfe && second === 0xff) || first === 0;
  let text: string;
  try {
    const encoding = isLittle ? "utf-16le" : isBig ? "utf-16be" : "utf-8";
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    text = new TextDecoder("windows-1252").decode(bytes);
  }
  if (text.includes("\0")) throw new Unreadable("binary");
  return text.replace(/\r\n?/g, "\n");
}

/** The column that each name in the `head` stands for, and the `rows` that are not empty. */
export function readSheet(text: string, columns: Columns, needed: string[], rowsMax: number) {
  const { line, end, separator, written, names } = findHead(text, columns, needed);
  const places = [...names.entries()].filter(([, name]) => Object.hasOwn(columns, name));
  if (places.some(([at, name]) => names.indexOf(name) !== at)) throw new Unreadable("twice", line);
  const rows: Row[] = [];
  let row = line;
  for (const cells of records(text.slice(end), separator)) {
    row++;
    if (!cells) throw new Unreadable("quote", row);
    if (cells.slice(names.length).some(Boolean)) throw new Unreadable("cells", row);
    if (!cells.some(Boolean)) continue;
    rows.push([row, Object.fromEntries(places.map(([at, name]) => [name, cells[at] ?? ""]))]);
    if (rows.length > rowsMax) throw new Unreadable("rows", row);
  }
  if (rows.length === 0) throw new Unreadable("empty", line);
  return { head: new Map(written.map((name, at) => [name, names[at] ?? name])), rows };
}

/** The sign before decimals, if some of these numbers show it and none shows the other. */
export function decimalSign(cells: string[]): string | null {
  const proofs = cells.map(readings).filter((found) => found.size === 1);
  const [sign = null, other] = new Set(proofs.flatMap((found) => [...found.keys()]));
  return other ? null : sign;
}

/** A number with a point at most, and any other text as it is; null if it can mean two numbers. */
export function plainNumber(cell: string, sign: string | null): string | null {
  const found = readings(cell);
  const [meaning = cell, other] = new Set(found.values());
  return other ? (found.get(sign ?? "") ?? null) : meaning;
}

/** What a cell means with each decimal sign that fits it. */
function readings(cell: string): Map<string, string> {
  const text = cell.normalize("NFKC").replace(SPACED, (spaced) => spaced.replace(/[ '’]/g, ""));
  const found = new Map<string, string>();
  for (const [sign, pattern] of Object.entries(NUMBERS)) {
    const [, whole, part] = pattern.exec(text) ?? [];
    if (whole) found.set(sign, whole.replace(/\D/g, "") + (part ? `.${part}` : ""));
  }
  return found;
}

function findHead(text: string, columns: Columns, needed: string[]) {
  let end = 0;
  for (const [at, line] of text.split("\n", HEAD_LINES_MAX).entries()) {
    end += line.length + 1;
    for (const separator of line.startsWith("#") ? [] : SEPARATORS) {
      const [cells] = records(line, separator);
      const written = (cells ?? []).map(nameOf);
      const meant = new Map(
        Object.entries(columns).map(([column, aliases]) => [
          [column, ...aliases].find((name) => written.includes(name)),
          column,
        ]),
      );
      const names = written.map((name) => meant.get(name) ?? name);
      if (needed.every((column) => names.includes(column)))
        return { line: at + 1, end, separator, written, names };
    }
  }
  throw new Unreadable("head");
}

function nameOf(cell: string): string {
  const words = cell.normalize("NFKC").toLowerCase();
  return words.replace(/[\s()[\]/_-]+/g, "_").replace(/^_|_$/g, "");
}

/** The trimmed cells of each record; at last null if a quote is not closed. */
function* records(text: string, separator: string): Generator<string[] | null, void> {
  const ends = `${separator}\n`;
  const cell = new RegExp(` *(?:"([^"]*(?:""[^"]*)*)"|(?![ "])([^${ends}]*))([${ends}]|$)`, "y");
  let cells: string[] = [];
  while (cell.lastIndex < text.length || cells.length > 0) {
    const [whole, quoted = "", bare, end] = cell.exec(text) ?? [];
    if (whole === undefined) return yield null;
    cells.push((bare ?? quoted.replaceAll('""', '"')).trim());
    if (end === separator) continue;
    yield cells;
    cells = [];
  }
}
