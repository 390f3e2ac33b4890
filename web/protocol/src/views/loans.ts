// Written by scripts/views.py from features/loans/types/responses.py, which explains the fields.

import type { Units } from "../amounts.ts";

/** What lenders own together: the `value` is `cash`, `debts` and the `claim` on a running sale. */
export interface LendersView {
  value: Units;
  cash: Units;
  debts: Units;
  claim: Units;
  supply: Units;
  reserve: Units;
  lent_ppm: number;
  rate_ppm: number;
  owed: Units;
  index: Units;
}

/** A token that can be pledged, at its last good `price`, which may not be `is_good` now. */
export interface PledgeView {
  token: number;
  symbol: string;
  price: Units;
  is_good: boolean;
  on_sale: Units;
  discount_ppm: number;
  bids: Units;
  ceiling: Units | null;
  backs_loans: boolean;
  add_surcharge: Units;
  take_out_surcharge: Units;
}

/** The loans after the block at `height`, as this node tells them. */
export interface LoansView {
  height: number;
  time_ms: number;
  token: number;
  symbol: string;
  shares: number;
  lenders: LendersView;
  pledges: PledgeView[];
  watch_key: string | null;
  is_selling: boolean;
  are_lenders_waiting: boolean;
  rounds: number;
}

/** A round took `units` of a token from all its positions together, at this `price`. */
export interface SeizedView {
  token: number;
  symbol: string;
  units: Units;
  price: Units;
}

/** How the sale ended that had a round's pledges, and maybe those of other rounds. */
export interface SaleView {
  entry: number;
  time_ms: number;
  claim: Units;
  proceeds: Units;
  rewards: Units;
  surplus: Units;
  reserve_loss: Units;
  lenders_loss: Units;
}

/** Liquidation round `number`, from 1, which is `entry` of the pool's log. */
export interface RoundView {
  number: number;
  entry: number;
  time_ms: number;
  finder: string;
  positions: number;
  is_single: boolean;
  debt: Units;
  seized: SeizedView[];
  health_percent: number;
  sale: SaleView | null;
}

/** Liquidation rounds, the newest first. */
export interface RoundsView {
  rounds: RoundView[];
}

/**
 * An account has set `units` of money aside for seized pledges of a token, at so much below
 * their price or cheaper.
 */
export interface BidView {
  account: string;
  token: number;
  symbol: string;
  discount_ppm: number;
  units: Units;
}

/** Bids for seized pledges; for each token in the order in which they are filled. */
export interface BidsView {
  bids: BidView[];
  next: number | null;
}
