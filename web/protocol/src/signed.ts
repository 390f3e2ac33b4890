// Whether validators have signed the state that a node shows, as in `client.envelopes.proofs`.

import { encode, unhex } from "./codec.ts";
import { digest } from "./hashing.ts";
import { haveSigned, type ValidatorSet } from "./validators/set.ts";
import type { ProofView, SignedProofView } from "./views.ts";

/** A node waits for the next signed state: they are 5 s apart if all is idle. */
export const SIGNED_MS_MAX = 12_000;

interface SignedState extends Omit<SignedProofView, "proof"> {
  proof: Pick<ProofView, "height" | "accounts_root" | "history" | "counters">;
}

/** Throws unless these validators have signed the accounts' root, the history and the counters. */
export function checkSigned(
  { proof, epoch, signatures }: SignedState,
  validators: ValidatorSet,
  network: Uint8Array,
): void {
  const parts = [proof.accounts_root, proof.history, proof.counters].map(unhex);
  const message = encode([epoch, proof.height, digest("outcry/state/1", network, ...parts)]);
  const byPlace = new Map(signatures.map(({ place, signature }) => [place, unhex(signature)]));
  if (!haveSigned(validators, digest("outcry/checkpoint/1", network, message), byPlace)) {
    throw new Error("the validators signed another state");
  }
}
