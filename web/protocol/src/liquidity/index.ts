// Quotes for conversions and plans for positions, computed without telling a node the amounts.

export { POOL_TICKS_MAX } from "../checks.ts";
export { costOf, type Pair, type Range, ratioAt, rootAt, tickAt, valueIn } from "./arithmetic.ts";
export { type Curve, stretchesOf, without } from "./curve.ts";
export {
  counterpart,
  type Deposit,
  type DepositRequest,
  planBalancedDeposit,
  planDeposit,
  priceAt,
  rootOfPrice,
  tokensIn,
} from "./deposits.ts";
export type { Venue } from "./matching.ts";
export {
  atLeast,
  bestQuote,
  conversionOf,
  impactPpm,
  type Leg,
  type Quote,
  routesOf,
  type SwapRequest,
} from "./routes.ts";
export { curveOf, readVenues } from "./venues.ts";
