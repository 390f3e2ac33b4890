// People's decimal numbers and the exchange's integers, converted exactly or not at all.

import { meaningsOf } from "./numerals.ts";

/** Units of a token as the API sends them: text beyond 2^53. Compute with `BigInt(units)`. */
export type Units = number | string;

/** What somebody has typed, in ticks or lots. `below` is 0 if it is less than one step. */
export type Reading =
  | { kind: "exact"; value: number }
  | { kind: "between"; below: number; above: number }
  | { kind: "empty" }
  | { kind: "invalid" };

/** No price has more ticks, and no size more lots. As a reduce-only size: the whole position. */
export const STEPS_MAX = 2 ** 40;
export const UNITS_MAX = 2n ** 63n - 1n;
const ENDLESS_DIGITS = 6; // shown of a step such as 1/3, whose decimals have no end
const PLACES_MAX = 50; // lots have fewer than 2^40 units, so a step that ends has ended by then

interface Fraction {
  over: bigint;
  under: bigint;
}

/** Without trailing zeros: "12.5". */
export function formatUnits(units: Units | bigint, decimals: number): string {
  const text = fixed(BigInt(units), decimals);
  return decimals ? text.replace(/\.?0+$/, "") : text;
}

/** null for what is no number, is ambiguous, or is no whole number of units. */
export function parseUnits(text: string, decimals: number): bigint | null {
  const read = fractionIn(text);
  if (!read) return null;
  const scaled = read.over * ten(decimals);
  const units = scaled / read.under;
  return scaled % read.under === 0n && units <= UNITS_MAX ? units : null;
}

export interface GridTerms {
  /** A lot is so many units of the base token, which has `baseDecimals`. */
  lotUnits: number;
  baseDecimals: number;
  /** A tick is so many units of the quote token for one lot. */
  tickUnits: number;
  quoteDecimals: number;
}

/** The steps of one market. */
export class Grid {
  readonly lotUnits: bigint;
  readonly tickUnits: bigint;
  /** One tick and one lot as people write them. */
  readonly priceStep: string;
  readonly sizeStep: string;
  readonly pricePlaces: number;
  readonly sizePlaces: number;
  readonly #tick: Step;
  readonly #lot: Step;

  constructor({ lotUnits, baseDecimals, tickUnits, quoteDecimals }: GridTerms) {
    this.lotUnits = BigInt(lotUnits);
    this.tickUnits = BigInt(tickUnits);
    if (lotUnits < 1 || tickUnits < 1) throw new RangeError("a step has at least one unit");
    this.#lot = new Step(this.lotUnits, ten(baseDecimals));
    this.#tick = new Step(this.tickUnits * ten(baseDecimals), this.lotUnits * ten(quoteDecimals));
    this.priceStep = this.price(1);
    this.sizeStep = this.size(1);
    this.pricePlaces = this.#tick.places;
    this.sizePlaces = this.#lot.places;
  }

  /** With `pricePlaces` decimals, so that prices line up. A part of a tick is rounded. */
  price(ticks: Units | bigint): string {
    return this.#tick.write(ticks);
  }

  /** With `sizePlaces` decimals. */
  size(lots: Units | bigint): string {
    return this.#lot.write(lots);
  }

  ticks(text: string): Reading {
    return this.#tick.read(text);
  }

  lots(text: string): Reading {
    return this.#lot.read(text);
  }

  /** What `lots` cost at `ticks`, in units of the quote token. */
  notional(ticks: number | bigint, lots: number | bigint): bigint {
    return BigInt(ticks) * BigInt(lots) * this.tickUnits;
  }
}

class Step {
  readonly places: number;
  readonly #over: bigint;
  readonly #under: bigint;
  readonly #scaled: bigint;

  constructor(over: bigint, under: bigint) {
    const all = Array.from({ length: PLACES_MAX }, (_, places) => over * ten(places));
    const exact = all.findIndex((scaled) => scaled % under === 0n);
    const enough = all.findIndex((scaled) => scaled / under >= ten(ENDLESS_DIGITS - 1));
    this.places = exact >= 0 ? exact : enough;
    this.#over = over;
    this.#under = under;
    this.#scaled = over * ten(this.places);
  }

  write(count: Units | bigint): string {
    const steps = BigInt(typeof count === "number" ? Math.round(count) : count);
    return fixed(this.#shown(steps), this.places);
  }

  read(text: string): Reading {
    if (!text.trim()) return { kind: "empty" };
    const read = fractionIn(text);
    if (!read) return { kind: "invalid" };
    const below = (read.over * this.#under) / (read.under * this.#over);
    const typed = read.over * ten(this.places);
    const exact = [below, below + 1n].find((steps) => this.#shown(steps) * read.under === typed);
    if ((exact ?? below + 1n) > STEPS_MAX) return { kind: "invalid" };
    if (exact !== undefined) return { kind: "exact", value: Number(exact) };
    return { kind: "between", below: Number(below), above: Number(below) + 1 };
  }

  /** The digits of so many steps; rounded only where they have no end. */
  #shown(steps: bigint): bigint {
    const half = (steps < 0n ? -this.#under : this.#under) / 2n;
    return (steps * this.#scaled + half) / this.#under;
  }
}

/** Null unless the text has exactly one meaning. */
function fractionIn(text: string): Fraction | null {
  const [meaning, other] = meaningsOf(text);
  if (!meaning || other) return null;
  const [whole = "", part = ""] = meaning.split(".");
  return { over: BigInt(whole + part), under: ten(part.length) };
}

function fixed(scaled: bigint, places: number): string {
  const digits = (scaled < 0n ? -scaled : scaled).toString().padStart(places + 1, "0");
  const text = places ? `${digits.slice(0, -places)}.${digits.slice(-places)}` : digits;
  return scaled < 0n ? `-${text}` : text;
}

function ten(power: number): bigint {
  return 10n ** BigInt(power);
}
