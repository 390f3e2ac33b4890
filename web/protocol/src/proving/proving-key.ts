// Reads the transaction's key from the file of `privacy.keys`. The fields are those of
// `privacy.groth16.proving_key` and `privacy.circuit.compiled`.

import { decode } from "@msgpack/msgpack";
import { Refused } from "../refused.ts";
import { SCALAR_BYTES } from "./scalars.ts";

const INDEX_BYTES = 4;
const FILE_TAG = "outcry/notes/proving-keys/1";

type Bytes = Uint8Array;
type Guard = [name: string, start: number, stop: number];
type Wires = Record<string, number>;
type StoredCircuit = [number, number, Matrix, Matrix, Matrix, Bytes, Bytes, Bytes, Wires, Guard[]];
type StoredFile = [tag: string, ceremony: Bytes, [Bytes, Bytes, Bytes, Bytes, Bytes, Bytes]];

export type Matrix = [starts: Bytes, wires: Bytes, coefficients: Bytes];
export type Circuit = ReturnType<typeof readCircuit>;
export type ProvingKey = ReturnType<typeof readKey>;

/** The key of the transaction statement. Throws E140. */
export function readKey(file: Bytes) {
  try {
    const [tag, , [rows, verifying, a, b, hidden, quotient]] = decode(file) as StoredFile;
    if (tag === FILE_TAG) return { circuit: readCircuit(rows), verifying, a, b, hidden, quotient };
  } catch {
    // refused below, like a file of another kind
  }
  const message = "this is no file of proving keys, or only a part of one";
  throw new Refused("E140", message, "get it again from a validator");
}

/** Throw E142 if the rows name a wire, an entry or a coefficient that is not there. */
export function checkIndices({ wires, a, b, c, coefficients, targets }: Circuit): void {
  const areBelow = (indices: Bytes, end: number) =>
    indices.length % INDEX_BYTES === 0 &&
    new Uint32Array(indices.slice().buffer).every((index) => index < end);
  const fits = ([starts, columns, factors]: Matrix) =>
    areBelow(starts, columns.length / INDEX_BYTES + 1) &&
    areBelow(columns, wires) &&
    areBelow(factors, coefficients.length / SCALAR_BYTES);
  if (!areBelow(targets, wires) || ![a, b, c].every(fits)) throw keyUnfit("its rows are malformed");
}

export function keyUnfit(reason: string): Refused {
  const next = "nothing was sent: report this to the network's operators";
  return new Refused("E142", `the proving key gave no valid proof (${reason})`, next);
}

function readCircuit(rows: Bytes) {
  const stored = decode(new Uint8Array(rows)); // with a view, workers would be sent the whole file
  const [inputs, wires, a, b, c, coefficients, steps, targets, secrets, guards] =
    stored as StoredCircuit;
  return { inputs, wires, a, b, c, coefficients, steps, targets, secrets, guards };
}
