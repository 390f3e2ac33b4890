// How many shares of a sealing key each validator holds, as `primitives.sealing.allocation`.

const ROUNDED_DOWN_PLACES_MAX = 32; // with more, shares are rounded to the nearest number

export interface Allocation {
  /** By place, 0 where nobody is or the power is too small. */
  shares: number[];
  threshold: number;
}

/** The fewest shares that keep a third of the power out and let five twelfths in. */
export function allocate(given: readonly (number | bigint)[]): Allocation {
  const powers = given.map(BigInt);
  const total = powers.reduce((sum, power) => sum + power, 0n);
  if (total <= 0n) throw new RangeError("an allocation needs somebody with power");
  const rounding = powers.length > ROUNDED_DOWN_PLACES_MAX ? total / 2n : 0n;
  for (let size = 1n; ; size++) {
    const shares = powers.map((power) => Number((power * size + rounding) / total));
    const threshold = thresholdOf(powers, shares, total);
    if (threshold) return { shares, threshold };
  }
}

/** The fewest shares of a coalition above 5/12; 0 if one below a third holds as many. */
function thresholdOf(powers: bigint[], shares: number[], total: bigint): number {
  const issued = shares.reduce((sum, held) => sum + held, 0);
  const least = [0n, ...Array<bigint>(issued).fill(total)]; // the least power that holds so many
  powers.forEach((power, place) => {
    const held = shares[place] ?? 0;
    for (let at = issued; held && at >= held; at--) {
      const other = (least[at - held] ?? total) + power;
      if (other < (least[at] ?? total)) least[at] = other;
    }
  });
  const belowThird = least.findLastIndex((power) => 3n * power < total);
  const threshold = issued - least.findLastIndex((power) => 12n * power < 7n * total);
  return threshold > belowThird ? threshold : 0;
}
