// Poseidon and proofs of transactions, by the kernel of `primitives.bn254` in WebAssembly.
//
//   await loadKernel();
//   const keys = await provingKeys(api, namedKeys(unhex(pool.keys.verifying), signedDigest));
//   const claim = transactionClaim(secrets, { root, token, out, context });
//   const proof = await proveTransaction(keys, claim, secrets, { onProgress, signal });

export * from "./formulas.ts";
export { loadKernel } from "./kernel.ts";
export { namedKeys, provingKeys, type VerifyingKeys } from "./keys.ts";
export { poseidon, poseidonMany } from "./poseidon.ts";
export type { WorkOptions } from "./prover.ts";
export { fromWord, ORDER, toWord } from "./scalars.ts";
export * from "./transaction.ts";
