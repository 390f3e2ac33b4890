// The candles that a chart holds, oldest first.

export const INTERVALS_MS = {
  "1m": 60_000,
  "5m": 300_000,
  "15m": 900_000,
  "30m": 1_800_000,
  "1h": 3_600_000,
  "4h": 14_400_000,
  "1d": 86_400_000,
};
export type Interval = keyof typeof INTERVALS_MS;

export const CANDLES_MAX = 5_000; // more: the oldest go, and no older ones are read

/** Each start once and in order, whatever a node sends: the chart's library insists on that. */
export function merged<T extends { start_ms: number }>(
  known: readonly T[],
  news: readonly T[],
): T[] {
  const first = news.reduce((least, { start_ms }) => Math.min(least, start_ms), Infinity);
  const untouched = known.findLastIndex(({ start_ms }) => start_ms < first) + 1;
  const byStart = new Map([...known.slice(untouched), ...news].map((one) => [one.start_ms, one]));
  const rest = [...byStart.values()].sort((a, b) => a.start_ms - b.start_ms);
  return known.slice(0, untouched).concat(rest).slice(-CANDLES_MAX);
}

/** A snapshot goes on from what is known only if they overlap: else candles may lack between. */
export function continued<T extends { start_ms: number }>(
  known: readonly T[],
  snapshot: readonly T[],
): T[] {
  const overlaps = snapshot[0] && snapshot[0].start_ms <= (known.at(-1)?.start_ms ?? -1);
  return merged(overlaps ? known : [], snapshot);
}
