// Compares a price with the reference price, as `outcry/client/prices/price_check.py` does.
//
// Prices are quote tokens for one base token. They are only shown, so floats are exact enough.

import type { ReferencePrice, ReferencePriceList } from "@outcry/protocol";

const DISTANCE_PPM_MAX = 50_000; // a price that loses money, and is further away, gets a warning
const INDEX_AGE_MS_MAX = 600_000; // an older index is only the last known price

interface Unit {
  symbol: string;
  decimals: number;
}

export interface Tokens {
  base: Unit;
  quote: Unit;
}

/** A price to compare with. Only an index is independent of those who trade here. */
export interface Benchmark {
  source: "index" | "market" | "trigger" | "last";
  price: number;
}

export interface Comparison extends Tokens {
  price: number;
  benchmark?: Benchmark;
  distancePpm: number;
  /** In quote tokens; 0 if the price is no worse. */
  loss: number;
  hasIndex: boolean;
  isBad: boolean;
  /** Anybody can set the last price with one small trade, so that only warns. */
  needsConfirmation: boolean;
}

export function referenceOf(
  list: ReferencePriceList | undefined,
  { base, quote }: Tokens,
): Benchmark | undefined {
  const [own, other] = [base, quote].map(({ symbol }) =>
    list?.prices.find((one) => one.symbol === symbol),
  );
  if (!own || !other) return undefined;
  const whole = ({ price, per }: ReferencePrice, { decimals }: Unit) =>
    (Number(price) / Number(per)) * 10 ** decimals;
  const source = isIndependent(own) && isIndependent(other) ? "index" : "last";
  return { source, price: whole(own, base) / whole(other, quote) };
}

/** Against the benchmark that gives most reason to stop, or else the first. */
export function compare(
  { base, quote }: Tokens,
  price: number,
  lossAt: (price: number) => number,
  benchmarks: (Benchmark | undefined)[],
): Comparison {
  const known = benchmarks.filter((one) => one && one.price > 0 && one.price < Infinity);
  const hasIndex = known.some((one) => one?.source === "index");
  const against = (benchmark?: Benchmark): Comparison => {
    const distancePpm = benchmark ? Math.round(Math.abs(price / benchmark.price - 1) * 1e6) : 0;
    const loss = benchmark ? Math.max(0, lossAt(benchmark.price)) : 0;
    const isBad = loss > 0 && distancePpm > DISTANCE_PPM_MAX;
    const needsConfirmation = isBad && benchmark?.source !== "last";
    return { base, quote, price, benchmark, distancePpm, loss, hasIndex, isBad, needsConfirmation };
  };
  const all = known.map(against);
  const worst = all.find((one) => one.needsConfirmation) ?? all.find((one) => one.isBad);
  return worst ?? all[0] ?? against();
}

/** For a purchase of `size` base tokens, or below 0 a sale. */
export function compareTrade(
  tokens: Tokens,
  price: number,
  size: number,
  benchmarks: (Benchmark | undefined)[],
): Comparison {
  return compare(tokens, price, (fair) => (price - fair) * size, benchmarks);
}

function isIndependent({ source, age_ms }: ReferencePrice): boolean {
  const isFresh = age_ms !== null && Number(age_ms) <= INDEX_AGE_MS_MAX;
  return source === "reference" || (source === "index" && isFresh);
}
