// A client of Outcry for browsers and Node.js. README.md shows how it is used.

export * from "./actions.ts";
export { formatUnits, Grid, parseUnits, type Reading, STEPS_MAX, type Units } from "./amounts.ts";
export { Api } from "./api.ts";
export {
  authorization,
  authorizeMessage,
  ContractSignature,
  type Permission,
  SCOPE,
} from "./authorization.ts";
export {
  CONTRACT_TICKS,
  DISCOUNT_PPM_MAX,
  INDEX_TICKS_MAX,
  ORDER_CONTRACTS_MAX,
} from "./checks.ts";
export { allClaims } from "./claims.ts";
export { bigEndian, concat, decode, encode, hex, unhex, type Value } from "./codec.ts";
export { Courier } from "./courier.ts";
export { nodeAddress, type Query } from "./endpoint.ts";
export {
  envelopeId,
  newSecret,
  publicKey,
  type Signer,
  sealEnvelope,
  signEnvelope,
} from "./envelope.ts";
export { eventsOf } from "./features.ts";
export { type Genesis, readGenesis } from "./genesis.ts";
export { digest } from "./hashing.ts";
export { fillHorizon, historyNode } from "./history/archives.ts";
export { type Market, marginToken, type PerpetualMarket, type SpotMarket } from "./markets.ts";
export { Network } from "./network.ts";
export { meaningsOf } from "./numerals.ts";
export { compareNodes, type Opinion } from "./opinion.ts";
export { checkedReceipt, type Part, type Receipt, type SignedReceipt } from "./receipts.ts";
export { isRefused, nullIfAbsent, Refused } from "./refused.ts";
export { Stream, type Topic } from "./stream.ts";
export type { Token } from "./tokens.ts";
export { type Eip1193, type Grant, Trader } from "./trader.ts";
export type { Listed, Question, TermSheet } from "./trust/pins.ts";
export type { Shared } from "./trust/records.ts";
export { Sealer } from "./validators/sealing.ts";
export { provenSet } from "./validators/seals.ts";
export { firstSet, isSigned, type Member, type ValidatorSet } from "./validators/set.ts";
export { outdatedVersion, requireLiveRules } from "./versions.ts";
export * as encoders from "./views/encoders.ts";
export * as queries from "./views/queries.ts";
export type * from "./views.ts";
export { every, pause } from "./waiting.ts";
export {
  type SignedWithdrawal,
  sendWithdrawal,
  signWithdrawal,
  type WithdrawalRequest,
  type WithdrawalTerms,
  withdrawalMessage,
  withdrawalWire,
} from "./withdrawal.ts";
