// A node's signed word that it has taken an envelope.

import { encode, unhex } from "./codec.ts";
import { digest } from "./hashing.ts";
import { isSigned } from "./validators/set.ts";

export interface SignedReceipt {
  envelope: string;
  height: number;
  time_ms: number;
  /** The consensus key of the node. */
  node: string;
  signature: string;
}

/** The positions of one call's actions in an envelope that it may share with others. */
export interface Part {
  first: number;
  count: number;
}

/** Without a signature if the node's answer was lost, and the envelope was found afterwards. */
export type Receipt = (SignedReceipt | { envelope: string; signature: null }) & { part?: Part };

/** The receipt in `response`, if it is for this envelope and its node has signed it. */
export function checkedReceipt(
  response: unknown,
  envelope: string,
  network: Uint8Array,
): SignedReceipt | null {
  try {
    const { height, time_ms, node, signature } = response as SignedReceipt;
    if (typeof height !== "number" || typeof time_ms !== "number") return null;
    const message = digest("outcry/receipt/1", network, encode([unhex(envelope), height, time_ms]));
    const isTrue = isSigned(unhex(signature), message, unhex(node));
    return isTrue ? { envelope, height, time_ms, node, signature } : null;
  } catch {
    return null;
  }
}
