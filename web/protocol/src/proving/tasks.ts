// The long steps of a proof, which workers take.

import { pow } from "@noble/curves/abstract/modular.js";
import type { Kernel } from "./instance.ts";
import type { Circuit, Matrix } from "./proving-key.ts";
import { ORDER, packScalars, SCALAR_BYTES } from "./scalars.ts";

const GENERATOR = 5n; // of all scalars but 0

export const POINT_BYTES = { g1: 64, g2: 128 };
export type Group = keyof typeof POINT_BYTES;
export type Tasks = ReturnType<typeof tasksOf>;

export const tasksOf = (kernel: Kernel) => ({
  /** All wires from the inputs and secrets among them, and the names of the guards they break. */
  witness(circuit: Circuit, wires: Uint8Array) {
    const { a, b, c, coefficients, steps, targets, guards } = circuit;
    const rows = new Uint8Array(steps.length);
    const results = [{ out: wires }, circuit.wires, { out: rows }, rows.length];
    const factors = [coefficients, coefficients.length / SCALAR_BYTES];
    kernel.call("circuit_solve", ...results, steps, targets, ...factors, ...a, ...b, ...c);
    const broken = guards.filter(([, start, stop]) => rows.subarray(start, stop).includes(1));
    return { wires, broken: broken.map(([name]) => name) };
  },

  /** The coefficients of (A * B - C) / Z. */
  quotient({ a, b, coefficients, steps }: Circuit, wires: Uint8Array) {
    const size = 2 ** Math.ceil(Math.log2(steps.length));
    const bytes = size * SCALAR_BYTES;
    const root = packScalars(pow(GENERATOR, (ORDER - 1n) / BigInt(size), ORDER));
    const factors = [coefficients, coefficients.length / SCALAR_BYTES];
    const values = (matrix: Matrix) =>
      kernel.compute("polynomial_values", bytes, steps.length, ...matrix, ...factors, wires);
    const all = kernel.compute("polynomial_quotient", bytes, values(a), values(b), size, root);
    return all.subarray(0, -SCALAR_BYTES);
  },

  /** The sum of each point times its scalar. */
  sum(group: Group, points: Uint8Array, scalars: Uint8Array) {
    const count = scalars.length / SCALAR_BYTES;
    const bases = kernel.compute(`${group}_prepare`, 2 * points.length, points, count);
    return kernel.compute(`${group}_share_of_sum`, POINT_BYTES[group], bases, scalars, count, 0, 1);
  },
});
