"""The views of margin, position and liquidation events on channel `account`.

Sizes are lots, and below 0 for a short position. `units` without a token are of the margin's.
"""

import msgspec

from outcry.answers.texts import Hex20, Hex32, Number, Side
from outcry.features.perpetuals.types.responses import BackstopView


class MarginMovedView(msgspec.Struct, frozen=True, tag_field="type", tag="margin_moved"):
    """`units` of a token went from the free balance into the margin; below 0 the other way."""

    envelope: Hex32
    token: Number
    units: int


class LeverageSetView(msgspec.Struct, frozen=True, tag_field="type", tag="leverage_set"):
    """The account has chosen its leverage in a perpetual market."""

    envelope: Hex32
    market: str
    leverage: Number


class IsolatedView(msgspec.Struct, frozen=True, tag_field="type", tag="isolated"):
    """Subaccount `number` of `account`, at the address `subaccount`, trades in `market` alone. Both
    accounts get this event; those of the order go to the subaccount."""

    envelope: Hex32
    account: Hex20
    subaccount: Hex20
    number: Number
    market: str


class PositionChangedView(msgspec.Struct, frozen=True, tag_field="type", tag="position_changed"):
    """The account has bought `lots` at `price`, below 0 sold them. Its position has `size` lots
    now, which have `cost`. It has `realised` so much profit, and paid `fee` from its margin.

    `cause`: trade, liquidation (the account lacked margin), deleveraging (likewise, and nobody
    wanted the lots), counterparty (closed against somebody who was deleveraged), end (of the
    market).
    """

    market: str
    lots: int
    price: Number
    size: int
    cost: int
    realised: int
    fee: Number
    cause: str


class FundingSettledView(msgspec.Struct, frozen=True, tag_field="type", tag="funding_settled"):
    """A position has received `units` of funding since the last such event; below 0 it has paid."""

    market: str
    units: int


class BackstopPlacedView(msgspec.Struct, frozen=True, tag_field="type", tag="backstop_placed"):
    """A backstop offer waits for liquidations. It trades as a maker, and ends with `disarmed`."""

    backstop: BackstopView


class LiquidatingView(msgspec.Struct, frozen=True, tag_field="type", tag="liquidating"):
    """The account has less `equity` than its `maintenance` margin. The next `placed` is the order
    that the exchange gives for it, under the number `order`."""

    market: str
    order: Number
    side: Side
    size: Number
    price: Number
    equity: int
    maintenance: Number


class CollateralSoldView(msgspec.Struct, frozen=True, tag_field="type", tag="collateral_sold"):
    """The insurance has bought `units` of a token out of the margin of `account`, for `proceeds`.
    The insurance's account gets this event too."""

    account: Hex20
    token: Number
    units: Number
    proceeds: Number


class DebtCancelledView(msgspec.Struct, frozen=True, tag_field="type", tag="debt_cancelled"):
    """The account had lost `units` more than it had, mostly in `market`. Others pay them."""

    market: str
    units: Number


class InsurancePaidView(msgspec.Struct, frozen=True, tag_field="type", tag="insurance_paid"):
    """The account is the insurance, and has paid `units` of the debts in a market."""

    market: str
    units: Number


class LossSharedView(msgspec.Struct, frozen=True, tag_field="type", tag="loss_shared"):
    """The account has paid `units` of a debt that the insurance could not, from its margin.

    `reason`: profit (out of what it gained since the previous marks), socialised (in proportion to
    the value of its margin).
    """

    market: str
    units: Number
    reason: str


MarginEventView = (
    MarginMovedView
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
)
