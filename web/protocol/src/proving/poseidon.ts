// The hash Poseidon of one to seven scalars, as `primitives.bn254.poseidon`. Needs `loadKernel`.

import { concat } from "../codec.ts";
import { kernel } from "./kernel.ts";
import { fromWord, SCALAR_BYTES, toWord } from "./scalars.ts";

/** The last arguments of `poseidon_hash`. */
type Parameters = [table: number, width: number, partialRounds: number];

const prepared: Parameters[] = [];

/** The hash of the scalars. Throws for what is no scalar, and for none or too many. */
export function poseidon(...scalars: bigint[]): bigint {
  return fromWord(poseidonMany(concat(scalars.map(toWord)), scalars.length));
}

/** The hash of each group of `inputs` words, as words: with 4, the next level of the tree. */
export function poseidonMany(words: Uint8Array, inputs: number): Uint8Array {
  prepared[inputs] ??= prepare(inputs);
  const count = words.length / (inputs * SCALAR_BYTES);
  if (count % 1) throw new RangeError(`${words.length} bytes are not groups of ${inputs} words`);
  return kernel().compute("poseidon_hash", count * SCALAR_BYTES, words, count, ...prepared[inputs]);
}

function prepare(inputs: number): Parameters {
  const width = inputs + 1;
  const [section] = WebAssembly.Module.customSections(kernel().module, `poseidon${width}`);
  if (!section) throw new RangeError(`Poseidon does not take ${inputs} scalars`);
  const words = new Uint8Array(section, 1);
  const table = kernel().allocate(words.length);
  kernel().call("poseidon_prepare", table, words, words.length / SCALAR_BYTES);
  return [table, width, new DataView(section).getUint8(0)];
}
