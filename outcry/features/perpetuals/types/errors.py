"""The errors with which actions on margin and perpetual futures are refused.

ActionFault
  MarginShort         E213
  MarginBound         E214
  PriceUncertain      E215
  NoPosition          E216
  CollateralRefused   E217
  LeverageTooHigh     E218
  NotPerpetual        E219
  IsolationRefused    E247
  PositionTooLarge    E248
  BeingLiquidated     E249
  FarFromMark         E253
"""

from outcry.exchange.types.faults.orders import ActionFault


class MarginShort(ActionFault, code="E213"):
    """The account's free margin does not cover the order, or the lower leverage."""

    advice = "add margin with outcry margin add, make the order smaller, or raise the leverage"


class MarginBound(ActionFault, code="E214"):
    """The margin cannot be removed, because open positions and orders need it.

    Unrealized profit cannot be removed, and a tenth of the value of all positions must remain.
    """

    advice = "take out no more than outcry margin status shows, or close positions first"


class PriceUncertain(ActionFault, code="E215"):
    """The validators do not agree on a recent price of the market, so risk cannot grow now."""

    advice = "wait until outcry oracle status shows a good price, or only close positions"


class NoPosition(ActionFault, code="E216"):
    """The reduce-only order has no position to reduce."""

    advice = "see what you hold with outcry position list"


class CollateralRefused(ActionFault, code="E217"):
    """The token is not accepted as collateral, or not in this amount.

    Collateral is added in whole lots, and its total value cannot exceed the insurance fund.
    """

    advice = "add dollars instead, or a token that docs/trading/perpetuals.md lists"


class LeverageTooHigh(ActionFault, code="E218"):
    """The leverage exceeds the market's maximum."""

    advice = "choose no more than outcry market perpetuals shows"


class NotPerpetual(ActionFault, code="E219"):
    """The action needs a perpetual market."""

    advice = "choose one from outcry market perpetuals"


class IsolationRefused(ActionFault, code="E247"):
    """No subaccount is available for an isolated position, or an isolated subaccount cannot do
    this.

    Only a main account opens isolated positions, and each has one market.
    """

    advice = "send it from the main account, and empty a subaccount if all are in use"


class PositionTooLarge(ActionFault, code="E248"):
    """The position, or the open interest of its market, would be too large."""

    advice = "make the order smaller, or wait until others have closed positions"


class BeingLiquidated(ActionFault, code="E249"):
    """The order belongs to a liquidation, so the account cannot change or cancel it."""

    advice = "add margin with outcry margin add, which ends the liquidation"


class FarFromMark(ActionFault, code="E253"):
    """The resting order or offer is priced too unfavourably compared with the mark price."""

    advice = "choose a price nearer to the mark, which outcry market perpetuals shows"
