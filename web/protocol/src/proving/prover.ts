// The Groth16 prover, as `privacy.groth16.prover`, which says why its randomness comes last.
//
// Only workers compute with a key's rows. Their result is made random and checked in a new instance
// of the kernel, whose memory no index in those rows can reach. So a dishonest key learns no more
// than whether a proof came out.

import { invert } from "@noble/curves/abstract/modular.js";
import { randomBytes } from "@noble/hashes/utils.js";
import { concat } from "../codec.ts";
import { Refused } from "../refused.ts";
import { Kernel } from "./instance.ts";
import { kernel } from "./kernel.ts";
import { type Circuit, checkIndices, keyUnfit, type ProvingKey, readKey } from "./proving-key.ts";
import { fromWord, ORDER, packScalars, SCALAR_BYTES, toWord } from "./scalars.ts";
import { type Group, POINT_BYTES } from "./tasks.ts";
import { WorkerPool } from "./workers.ts";

const WORKERS_MAX = 6; // with more, the witness and the quotient would take most of the time
const SUMS = 4; // of a proof; each is divided among all workers
const ODD = 0x80;

export interface WorkOptions {
  /** Gets the steps or bytes that are done, and their total; 0 if that is not known. */
  onProgress?: (done: number, total: number) => void;
  signal?: AbortSignal;
}

/** The points that add up to those of a proof. */
type Terms = Record<"a" | "b" | "c", Uint8Array[]>;

/** Prove a claim in workers of its own, which end with it. */
export async function prove(
  keys: Uint8Array,
  claim: bigint[],
  secrets: Record<string, bigint>,
  { onProgress, signal }: WorkOptions,
): Promise<Uint8Array> {
  signal?.throwIfAborted();
  const key = readKey(keys);
  checkIndices(key.circuit);
  const given = givenWires(key.circuit, claim, secrets);
  const workers = Math.min(navigator.hardwareConcurrency || 1, WORKERS_MAX);
  const pool = new WorkerPool(workers);
  const abort = () => pool.end(signal?.reason);
  let done = 0;
  const onStep = () => onProgress?.(done++, SUMS * workers);
  signal?.addEventListener("abort", abort);
  try {
    onStep();
    const { wires, broken } = await pool.run("witness", key.circuit, given);
    if (broken.length > 0) throw untrue(broken);
    const terms = await sums(pool, workers, key, wires, onStep);
    signal?.throwIfAborted();
    return finished(key.verifying, terms, claim);
  } finally {
    signal?.removeEventListener("abort", abort);
    pool.end();
  }
}

function untrue(guards: string[]): Refused {
  const message = `the transaction cannot be proved: it is false that ${guards.join(", ")}`;
  const next = "nothing was sent: let the wallet read the pool's log again, then repeat";
  return new Refused("E155", message, next);
}

function givenWires(circuit: Circuit, claim: bigint[], secrets: Record<string, bigint>) {
  if (claim.length !== circuit.inputs) throw new RangeError(`a claim is ${circuit.inputs} scalars`);
  const wires = new Uint8Array(circuit.wires * SCALAR_BYTES);
  wires.set(packScalars(1n, ...claim));
  for (const name of Object.keys({ ...circuit.secrets, ...secrets })) {
    const [wire, value] = [circuit.secrets[name], secrets[name]];
    if (wire === undefined || value === undefined) {
      throw new RangeError(`the secret "${name}" is missing or unknown`);
    }
    wires.set(packScalars(value), wire * SCALAR_BYTES);
  }
  return wires;
}

async function sums(
  pool: WorkerPool,
  parts: number,
  key: ProvingKey,
  wires: Uint8Array,
  onStep: () => void,
): Promise<Terms> {
  const sum = (group: Group, points: Uint8Array, scalars: Uint8Array) => {
    const count = Math.ceil(scalars.length / SCALAR_BYTES / parts);
    const terms = Array.from({ length: parts }, async (_, part) => {
      const cut = (all: Uint8Array, bytes: number) =>
        new Uint8Array(all.subarray(part * count * bytes, (part + 1) * count * bytes));
      const term = await pool.run(
        "sum",
        group,
        cut(points, POINT_BYTES[group]),
        cut(scalars, SCALAR_BYTES),
      );
      onStep();
      return term;
    });
    return Promise.all(terms);
  };
  const [quotient, b, a, hidden] = await Promise.all([
    pool.run("quotient", key.circuit, wires).then((scalars) => sum("g1", key.quotient, scalars)),
    sum("g2", key.b, wires),
    sum("g1", key.a, wires),
    sum("g1", key.hidden, wires.subarray((1 + key.circuit.inputs) * SCALAR_BYTES)),
  ]);
  return { a, b, c: [...hidden, ...quotient] };
}

/** A random one of the claim's valid proofs. Throws E142. */
function finished(verifying: Uint8Array, terms: Terms, claim: bigint[]): Uint8Array {
  const own = new Kernel(kernel().module);
  try {
    const bytes = own.call("verifier_key_bytes", claim.length);
    const prepared = own.compute("verifier_prepare", bytes, verifying, claim.length);
    const proof = concat(randomised(own, verifying, terms).map(compressed));
    if (own.call("verifier_check", prepared, proof, concat(claim.map(toWord)))) return proof;
  } catch (error) {
    throw keyUnfit((error as Error).message);
  }
  throw keyUnfit("its check has failed");
}

/** e(A / s, s (B + t delta)) = e(A, B) e(t A, delta), which C + t A makes up for. */
function randomised(own: Kernel, verifying: Uint8Array, terms: Terms): Uint8Array[] {
  const add = (group: Group, ...points: Uint8Array[]) =>
    own.compute(`${group}_sum`, POINT_BYTES[group], concat(points), points.length);
  const times = (group: Group, point: Uint8Array, scalar: bigint) =>
    own.compute(`${group}_products`, POINT_BYTES[group], point, packScalars(scalar), 1);
  const random = () => 1n + (fromWord(randomBytes(2 * SCALAR_BYTES)) % (ORDER - 1n));
  const { g1, g2 } = POINT_BYTES;
  const alpha = verifying.subarray(0, g1);
  const beta = verifying.subarray(g1, g1 + g2);
  const delta = verifying.subarray(g1 + 2 * g2, g1 + 3 * g2);
  const [a, s, t] = [add("g1", alpha, ...terms.a), random(), random()];
  return [
    times("g1", a, invert(s, ORDER)),
    times("g2", add("g2", beta, ...terms.b, times("g2", delta, t)), s),
    add("g1", ...terms.c, times("g1", a, t)),
  ];
}

/** A point's x, and in its highest bit whether y is odd; see the kernel's compressed.h. */
function compressed(point: Uint8Array): Uint8Array {
  const [x, y] = [point.subarray(0, point.length / 2), point.subarray(point.length / 2)];
  const isOdd = (fromWord(y.subarray(0, SCALAR_BYTES)) || fromWord(y)) % 2n === 1n;
  return x.map((byte, at) => (at === 0 && isOdd ? byte | ODD : byte));
}
