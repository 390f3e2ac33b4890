// The root of the Merkle tree over a file's pieces, which a lease names.

import { sha256 } from "@noble/hashes/sha2.js";
import { concat } from "../codec.ts";

const PIECE_BYTES = 2_048;
const READ_BYTES = 128 * PIECE_BYTES; // at a time, so that the page stays responsive
const ARITY = 16;
const HASH_BYTES = 32;
const LEAF = new TextEncoder().encode("outcry/piece/1");
const ROOT = new TextEncoder().encode("outcry/merkle/1");

export async function piecesRoot(file: Blob): Promise<Uint8Array> {
  const leaves: Uint8Array[] = [];
  for (let start = 0; start === 0 || start < file.size; start += READ_BYTES) {
    const part = new Uint8Array(await file.slice(start, start + READ_BYTES).arrayBuffer());
    for (let at = 0; at === 0 || at < part.length; at += PIECE_BYTES) {
      leaves.push(sha256(concat([LEAF, part.subarray(at, at + PIECE_BYTES)])));
    }
  }
  return rootAbove(leaves, 0);
}

function rootAbove(nodes: Uint8Array[], level: number): Uint8Array {
  const above = Array.from({ length: Math.ceil(nodes.length / ARITY) }, (_, place) => {
    const row = nodes.slice(place * ARITY, (place + 1) * ARITY);
    const unused = new Uint8Array((ARITY - row.length) * HASH_BYTES);
    return sha256(concat([Uint8Array.of(level), ...row, unused]));
  });
  if (above.length > 1) return rootAbove(above, level + 1);
  return sha256(concat([ROOT, Uint8Array.of(level + 1), ...above]));
}
