// Written by scripts/views.py from features/perpetuals/types/responses.py, which explains the fields.

import type { Units } from "../amounts.ts";
import type { Refusal } from "./node.ts";

/** Of a position's value beyond `from_units`, this part is its initial margin. */
export interface MarginTierView {
  from_units: Units;
  initial_ppm: number;
}

/** A token that can be margin, in lots of `lot_units`. */
export interface CollateralView {
  token: number;
  symbol: string;
  lot_units: number;
  haircut_ppm: number;
  posted: number;
}

/** A perpetual market. */
export interface PerpetualView {
  id: number;
  symbol: string;
  asset: string;
  quote: string;
  quote_token: number;
  lot: string;
  tick_units: number;
  maker_ppm: number;
  taker_ppm: number;
  leverage_max: number;
  tiers: MarginTierView[];
  collateral: CollateralView | null;
  state: "ended" | "good" | "halted" | "stale" | "unsure";
  note: string;
  mark: number | null;
  index: number | null;
  reporting_ppm: number;
  rate_ppm: number;
  rate_until_ms: number;
  next_rate_ppm: number;
  open_interest: number;
  waiting_liquidations: number;
}

/** All perpetual markets after the block at `height`; none before version 3 of the protocol. */
export interface Perpetuals {
  height: number;
  time_ms: number;
  markets: PerpetualView[];
}

/** Longs paid shorts a 480th of `rate_ppm` on their value at `mark`. */
export interface InstalmentView {
  number: number;
  time_ms: number;
  height: number;
  rate_ppm: number;
  mark: number;
}

/** The funding of a market, newest first. */
export interface Instalments {
  market: string;
  instalments: InstalmentView[];
}

/** `size` lots of an account's position were bought or sold, as `side` says, for lack of margin. */
export interface LiquidationView {
  number: number;
  time_ms: number;
  height: number;
  account: string;
  side: "buy" | "sell";
  size: number;
  price: number;
  deleveraged: boolean;
}

/** Those of a market, newest first. */
export interface Liquidations {
  market: string;
  liquidations: LiquidationView[];
}

/** The insurance, and a count of all money in the margin's `token` after the block at `height`. */
export interface InsuranceView {
  height: number;
  token: number;
  address: string;
  units: Units;
  bought: Record<string, Units>;
  paid: Units;
  shared: Units;
  margins: Units;
  pots: Units;
  held: Units;
  supply: Units;
}

/**
 * The newest price that a validator has reported for a market: the median of its `sources`,
 * `age_ms` ago.
 */
export interface PriceReportView {
  validator: string;
  power_ppm: number;
  price: number | null;
  spread_ppm: number | null;
  sources: number | null;
  age_ms: number | null;
  verdict: "counts" | "few sources" | "no price" | "none" | "old" | "wide spread";
}

/** The reports of all validators for one market, and what follows; see `PerpetualView`. */
export interface OracleMarketView {
  market: string;
  state: "ended" | "good" | "halted" | "stale" | "unsure";
  note: string;
  mark: number | null;
  index: number | null;
  reporting_ppm: number;
  reports: PriceReportView[];
}

/** One of the sources of the node that answers. */
export interface SourceView {
  name: string;
  kind: string;
  prices: Record<string, number>;
  trouble: string;
}

/**
 * The prices that validators have reported up to the block at `height`, and the `sources` of
 * the node that answers; a gateway has none.
 */
export interface OracleView {
  height: number;
  time_ms: number;
  markets: OracleMarketView[];
  sources: SourceView[];
}

/** A position of `size` lots, which is below 0 if it is short. */
export interface PositionView {
  market: string;
  size: number;
  cost: Units;
  mark: number;
  profit: Units;
  realised: Units;
  funding: Units;
  leverage: number;
  maintenance: Units;
  liquidation_price: number | null;
}

/** `units` of collateral, which count as `worth`. */
export interface PostedView {
  token: number;
  symbol: string;
  units: Units;
  worth: Units;
  withdrawable: Units;
}

/**
 * A standing offer to take over `remaining` lots of liquidations, at `price` or better; at any
 * price if that is 0.
 */
export interface BackstopView {
  envelope: string;
  order: number;
  market: string;
  side: "buy" | "sell";
  price: number;
  size: number;
  remaining: number;
  client_id: string;
}

/** The margin of an account after the block at `height`, in units of `token`. */
export interface MarginView {
  address: string;
  subaccount: number;
  height: number;
  token: number;
  isolated: string | null;
  cash: Units;
  value: Units;
  equity: Units;
  initial: Units;
  maintenance: Units;
  free: Units;
  withdrawable: Units;
  health: "healthy" | "liquidating" | "waiting" | "warning";
  positions: PositionView[];
  collateral: PostedView[];
  backstops: BackstopView[];
  leverage: Record<string, number>;
}

/** The margin of an account, then that of each of its isolated subaccounts. */
export interface OwnMargins {
  margins: MarginView[];
}

/** The margin `after` an order was filled whole at `price`, for a taker's `fee`. */
export interface PreviewView {
  market: string;
  price: number;
  fee: Units;
  needed: Units;
  after: MarginView;
  refusal: Refusal | null;
}

/** Something that has changed an account's margin by `units` of `token`, and cost it `fee`. */
export interface MarginEntryView {
  number: number;
  time_ms: number;
  height: number;
  kind:
    | "collateral"
    | "counterparty"
    | "debt"
    | "deleveraging"
    | "end"
    | "funding"
    | "liquidation"
    | "margin"
    | "profit share"
    | "socialised"
    | "trade";
  market: string | null;
  size: number;
  price: number;
  token: number;
  units: Units;
  fee: Units;
}

/** Entries of an account, newest first. */
export interface MarginHistory {
  entries: MarginEntryView[];
}
