// Reads the transaction's key from the file of `privacy.keys`. The fields are those of
// `privacy.groth16.proving_key` and `privacy.circuit.compiled`.

import { decode } from "@msgpack/msgpack";
import { Refused } from "../refused.ts";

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
