// Written by scripts/views.py from answers/account_events.py, which explains the fields.

import type { Units } from "../amounts.ts";
import type { AccountView, BalanceView } from "./accounts.ts";
import type { RoomView } from "./chat.ts";
import type {
  BackstopPlacedView,
  CollateralSoldView,
  DebtCancelledView,
  FundingSettledView,
  InsurancePaidView,
  IsolatedView,
  LeverageSetView,
  LiquidatingView,
  LossSharedView,
  MarginMovedView,
  PositionChangedView,
} from "./margin_events.ts";
import type { OfferView, OpenOrderView, ParentOrderView, WaitingOrderView } from "./orders.ts";
import type { ProofCarriedView, ShieldedView, UnshieldedView } from "./pool_events.ts";
import type {
  CollectedFeesView,
  JailedView,
  JoinedView,
  KeysRotatedView,
  LeavingView,
  ReleaseAskedView,
  ReleasedView,
  RewardedView,
  SlashedView,
  StakeChangedView,
} from "./stake_events.ts";

/** The exchange has accepted an order. */
export interface PlacedView {
  type: "placed";
  envelope: string;
  order: number;
  market: string;
  side: "buy" | "sell";
  price: number;
  size: number;
  lifetime: string;
  client_id: string;
}

/** A trade of one of the account's orders, with the `side` and `fee` of the account. */
export interface FilledView {
  type: "filled";
  market: string;
  trade: number;
  price: number;
  size: number;
  order: number;
  role: string;
  side: "buy" | "sell";
  fee: Units;
}

/** An order has ended. */
export interface ClosedView {
  type: "closed";
  order: number;
  market: string;
  remaining: number;
  reason: string;
}

/** An order was made smaller and kept its place. */
export interface ResizedView {
  type: "resized";
  envelope: string;
  order: number;
  market: string;
  size: number;
}

/** Order `by` has replaced `order`, of which `filled` lots were filled. */
export interface ReplacedView {
  type: "replaced";
  envelope: string;
  order: number;
  by: number;
  market: string;
  filled: number;
}

/** An order ends at block time `until_ms`. */
export interface TimedView {
  type: "timed";
  order: number;
  market: string;
  until_ms: number;
}

/** An order in the book shows at most `visible` lots at a time. */
export interface DisplayedView {
  type: "displayed";
  order: number;
  market: string;
  visible: number;
}

/**
 * All orders of the account are cancelled at block time `at_ms`, unless the account postpones
 * it.
 */
export interface SwitchSetView {
  type: "switch_set";
  envelope: string;
  at_ms: number;
}

/** The account did not postpone the time at which its orders are cancelled, so they are. */
export interface SwitchWorkedView {
  type: "switch_worked";
}

/** Other envelopes that `key` signed with a nonce below `nonce` are not executed any more. */
export interface FencedView {
  type: "fenced";
  envelope: string;
  key: string;
  nonce: number;
}

/** Action number `position` of an envelope was refused. */
export interface RejectedView {
  type: "rejected";
  envelope: string;
  position: number;
  code: string;
  client_id: string;
  message: string;
  next: string;
  whole: boolean;
}

/** A deposit has arrived. */
export interface DepositedView {
  type: "deposited";
  deposit: number;
  token: number;
  units: Units;
}

/** A withdrawal was taken from the account's balance. */
export interface WithdrawnView {
  type: "withdrawn";
  envelope: string;
  token: number;
  units: Units;
  recipient: string;
}

/** Account `sender` has sent units of a token to `recipient`. */
export interface TransferredView {
  type: "transferred";
  envelope: string;
  sender: string;
  recipient: string;
  token: number;
  units: Units;
}

/** The account was closed. */
export interface AccountClosedView {
  type: "account_closed";
  envelope: string;
}

/** A key was authorized, changed or revoked. */
export interface AuthorizedView {
  type: "authorized";
  envelope: string;
  key: string;
  scope: number;
  expires_ms: number;
  subaccount: number;
  broker: string | null;
}

/** A committed order takes part in the next auction. */
export interface CommittedView {
  type: "committed";
  envelope: string;
  position: number;
  market: string;
  hash: string;
  bonds: [Units, Units];
}

/** The order to which `envelope` committed was revealed and is in the book. */
export interface RevealedView {
  type: "revealed";
  envelope: string;
  position: number;
  market: string;
}

/** The account lost a bond. */
export interface ForfeitedView {
  type: "forfeited";
  envelope: string;
  position: number;
  token: number;
  units: Units;
  reason: string;
}

/** A conditional order waits for its price or its entry. */
export interface ArmedView {
  type: "armed";
  waiting: WaitingOrderView;
}

/**
 * Trade number `trade` of the market triggered a conditional order, or was the last one of the
 * entry for which an exit waited.
 */
export interface TriggeredView {
  type: "triggered";
  order: number;
  market: string;
  trade: number;
}

/** A conditional order or an exit will not be placed. */
export interface DisarmedView {
  type: "disarmed";
  order: number;
  market: string;
  reason: string;
}

/** The account makes a private offer, or gets one. */
export interface OfferedView {
  type: "offered";
  offer: OfferView;
}

/** A private trade between the account and `other`, with the `side` and `fee` of the account. */
export interface OfferTakenView {
  type: "offer_taken";
  envelope: string;
  offer: number;
  market: string;
  price: number;
  size: number;
  side: "buy" | "sell";
  fee: Units;
  other: string;
}

/** An offer cannot be accepted any more. */
export interface OfferEndedView {
  type: "offer_ended";
  offer: number;
  market: string;
  remaining: number;
  reason: string;
}

/** A parent order has begun: other orders are placed for it. */
export interface ParentStartedView {
  type: "parent_started";
  parent: ParentOrderView;
}

/** Order `child`, which was placed just before, trades for parent order `order`. */
export interface ChildPlacedView {
  type: "child_placed";
  order: number;
  child: number;
  market: string;
}

/** A parent order has ended. */
export interface ParentEndedView {
  type: "parent_ended";
  order: number;
  market: string;
  reason: string;
}

/** From the next block on, the account pays the fees of this tier; 0 stands for none. */
export interface TierChangedView {
  type: "tier_changed";
  tier: number;
}

/** The account got a part of this block's fees. */
export interface FeeSharedView {
  type: "fee_shared";
  token: number;
  units: Units;
  reason: string;
}

/** `referrer` has referred `account`. */
export interface ReferredView {
  type: "referred";
  envelope: string;
  account: string;
  referrer: string;
}

/** Validators store a file until the epoch `last` ends. */
export interface LeasedView {
  type: "leased";
  envelope: string;
  cid: string;
  size: number;
  last: number;
  units: Units;
}

/** The lease of a file has ended. */
export interface LeaseEndedView {
  type: "lease_ended";
  cid: string;
}

/** The owner has the name `name`, or none if it is empty. */
export interface NamedView {
  type: "named";
  envelope: string;
  name: string;
  left: string;
  until_ms: number;
}

/** The account has opened or changed a room. */
export interface RoomSetView {
  type: "room_set";
  envelope: string;
  room: RoomView;
}

/** A room of the account was closed. */
export interface RoomClosedView {
  type: "room_closed";
  envelope: string;
  room: string;
}

/**
 * An event that a later version of the protocol has added: its `name`, such as "market_opened",
 * and its `fields`.
 */
export interface OtherView {
  type: "other";
  envelope: string;
  name: string;
  fields: Record<string, number | string | boolean>;
}

/** The account with its open, conditional and parent orders and its offers. */
export interface AccountSnapshot {
  account: AccountView | null;
  orders: OpenOrderView[];
  waiting_orders: WaitingOrderView[];
  parent_orders: ParentOrderView[];
  offers: OfferView[];
}

/** The changes of one block for the account, in order, and its balances afterwards. */
export interface AccountUpdate {
  balances: BalanceView[];
  events: EventView[];
}

export type EventView =
  | PlacedView
  | FilledView
  | ClosedView
  | RejectedView
  | DepositedView
  | WithdrawnView
  | TransferredView
  | AccountClosedView
  | AuthorizedView
  | CommittedView
  | RevealedView
  | ForfeitedView
  | ResizedView
  | ReplacedView
  | TimedView
  | DisplayedView
  | SwitchSetView
  | SwitchWorkedView
  | FencedView
  | ArmedView
  | TriggeredView
  | DisarmedView
  | OfferedView
  | OfferTakenView
  | OfferEndedView
  | ParentStartedView
  | ChildPlacedView
  | ParentEndedView
  | TierChangedView
  | FeeSharedView
  | ReferredView
  | LeasedView
  | LeaseEndedView
  | NamedView
  | RoomSetView
  | RoomClosedView
  | OtherView
  | JoinedView
  | StakeChangedView
  | SlashedView
  | RewardedView
  | JailedView
  | ReleaseAskedView
  | ReleasedView
  | LeavingView
  | KeysRotatedView
  | CollectedFeesView
  | MarginMovedView
  | LeverageSetView
  | IsolatedView
  | PositionChangedView
  | FundingSettledView
  | BackstopPlacedView
  | LiquidatingView
  | CollateralSoldView
  | DebtCancelledView
  | InsurancePaidView
  | LossSharedView
  | ShieldedView
  | ProofCarriedView
  | UnshieldedView;
