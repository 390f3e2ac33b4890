// A trader's side of swaps with other EVM chains, through a wallet (EIP-1193).
//
//   const [best] = offersFor(quotesFor(route, solvers, network.idBytes), units);
//   const share = await KeyShare.derive(wallet, network.idBytes, termsOf(best, account));
//   const request = await share.request(wallet, network.chainId, token);
//   // Store a `SwapRecord`, then call `step` of a `SwapRunner` until the swap is over.

export { type ChainAsset, type ChainSettings, OtherChain } from "./chain.ts";
export type { Direction, Lock, Terms } from "./locks.ts";
export { SwapNodes } from "./nodes.ts";
export { PATIENCE_MS } from "./policy.ts";
export { type Offer, offersFor, type Quote, quotesFor, termsOf } from "./quotes.ts";
export { CLOCK_SKEW_MS_MAX, type Progress, type SwapRecord, SwapRunner } from "./runner.ts";
export { KeyShare } from "./shares.ts";
