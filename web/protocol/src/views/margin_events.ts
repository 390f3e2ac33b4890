// Written by scripts/views.py from features/perpetuals/types/event_views.py, which explains the fields.

import type { Units } from "../amounts.ts";
import type { BackstopView } from "./perpetuals.ts";

/** `units` of a token went from the free balance into the margin; below 0 the other way. */
export interface MarginMovedView {
  type: "margin_moved";
  envelope: string;
  token: number;
  units: Units;
}

/** The account has chosen its leverage in a perpetual market. */
export interface LeverageSetView {
  type: "leverage_set";
  envelope: string;
  market: string;
  leverage: number;
}

/** Subaccount `number` of `account`, at the address `subaccount`, trades in `market` alone. */
export interface IsolatedView {
  type: "isolated";
  envelope: string;
  account: string;
  subaccount: string;
  number: number;
  market: string;
}

/** The account has bought `lots` at `price`, below 0 sold them. */
export interface PositionChangedView {
  type: "position_changed";
  market: string;
  lots: number;
  price: number;
  size: number;
  cost: Units;
  realised: Units;
  fee: Units;
  cause: string;
}

/** A position has received `units` of funding since the last such event; below 0 it has paid. */
export interface FundingSettledView {
  type: "funding_settled";
  market: string;
  units: Units;
}

/** A backstop offer waits for liquidations. */
export interface BackstopPlacedView {
  type: "backstop_placed";
  backstop: BackstopView;
}

/** The account has less `equity` than its `maintenance` margin. */
export interface LiquidatingView {
  type: "liquidating";
  market: string;
  order: number;
  side: "buy" | "sell";
  size: number;
  price: number;
  equity: Units;
  maintenance: Units;
}

/** The insurance has bought `units` of a token out of the margin of `account`, for `proceeds`. */
export interface CollateralSoldView {
  type: "collateral_sold";
  account: string;
  token: number;
  units: Units;
  proceeds: Units;
}

/** The account had lost `units` more than it had, mostly in `market`. */
export interface DebtCancelledView {
  type: "debt_cancelled";
  market: string;
  units: Units;
}

/** The account is the insurance, and has paid `units` of the debts in a market. */
export interface InsurancePaidView {
  type: "insurance_paid";
  market: string;
  units: Units;
}

/** The account has paid `units` of a debt that the insurance could not, from its margin. */
export interface LossSharedView {
  type: "loss_shared";
  market: string;
  units: Units;
  reason: string;
}

export type MarginEventView =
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
  | LossSharedView;
