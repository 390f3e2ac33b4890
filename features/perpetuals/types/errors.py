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
    """Positions and orders need the margin that was to leave.

    Open profits cannot leave, and a tenth of the value of all positions has to stay.
    """

    advice = "take out no more than outcry margin status shows, or close positions first"


class PriceUncertain(ActionFault, code="E215"):
    """The validators do not agree on a recent price of the market, so risk cannot grow now."""

    advice = "wait until outcry oracle status shows a good price, or only close positions"


class NoPosition(ActionFault, code="E216"):
    """A reduce-only order finds no position that it would make smaller."""

    advice = "see what you hold with outcry position list"


class CollateralRefused(ActionFault, code="E217"):
    """The token cannot be margin, or not so much of it.

    Collateral comes in whole lots, and all of it together is worth no more than the insurance has.
    """

    advice = "add dollars instead, or a token that docs/trading/perpetuals.md lists"


class LeverageTooHigh(ActionFault, code="E218"):
    """The market does not allow so much leverage."""

    advice = "choose no more than outcry market perpetuals shows"


class NotPerpetual(ActionFault, code="E219"):
    """The action needs a perpetual market."""

    advice = "choose one from outcry market perpetuals"


class IsolationRefused(ActionFault, code="E247"):
    """No subaccount is free for an isolated position, or an isolated one is asked for more.

    Only a main account opens isolated positions, and each has one market.
    """

    advice = "send it from the main account, and empty a subaccount if all are in use"


class PositionTooLarge(ActionFault, code="E248"):
    """The position, or the open interest of its market, would be too large."""

    advice = "make the order smaller, or wait until others have closed positions"


class BeingLiquidated(ActionFault, code="E249"):
    """The order is that of a liquidation, and its account can neither change nor cancel it."""

    advice = "add margin with outcry margin add, which ends the liquidation"


class FarFromMark(ActionFault, code="E253"):
    """The order would rest, or the offer would trade, at a price too much worse than the mark."""

    advice = "choose a price nearer to the mark, which outcry market perpetuals shows"
