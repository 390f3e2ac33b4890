// The amount to offer for one that is refused, as in `outcry/client/markets/nearest_amount.py`.

const DOUBLINGS_MAX = 64n; // and as many halvings; an amount that is further away is not found
const UNITS_MAX = 2n ** 63n - 1n;
const DIGITS = 4;

/** A round amount near the refused one for which `works` was true. */
export function nearestAmount(refused: bigint, works: (units: bigint) => unknown): bigint | null {
  for (let step = 1n; step <= DOUBLINGS_MAX; step++) {
    const probes = [refused >> step, refused << step].map(rounded);
    const good = probes.find((one) => one > 0n && one <= UNITS_MAX && works(one));
    if (good) return narrowed(good, refused, works);
  }
  return null;
}

function narrowed(good: bigint, refused: bigint, works: (units: bigint) => unknown): bigint {
  const middle = rounded((good + refused) / 2n);
  if (middle <= good && middle <= refused) return good;
  return works(middle) ? narrowed(middle, refused, works) : narrowed(good, middle, works);
}

function rounded(units: bigint): bigint {
  return units - (units % 10n ** BigInt(Math.max(0, String(units).length - DIGITS)));
}
