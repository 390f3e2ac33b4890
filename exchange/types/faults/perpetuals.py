"""Why an action about margin or perpetual futures is refused.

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


class MarginShort(ActionFault):
    """The account's free margin does not cover the order, or the lower leverage."""

    code = "E213"
    advice = "add margin with outcry margin add, make the order smaller, or raise the leverage"


class MarginBound(ActionFault):
    """Positions and orders need the margin that was to leave.

    Open profits cannot leave, and a tenth of the value of all positions has to stay.
    """

    code = "E214"
    advice = "take out no more than outcry margin status shows, or close positions first"


class PriceUncertain(ActionFault):
    """The validators do not agree on a recent price of the market, so risk cannot grow now."""

    code = "E215"
    advice = "wait until outcry oracle status shows a good price, or only close positions"


class NoPosition(ActionFault):
    """A reduce-only order finds no position that it would make smaller."""

    code = "E216"
    advice = "see what you hold with outcry position list"


class CollateralRefused(ActionFault):
    """The token cannot be margin, or not so much of it.

    Collateral comes in whole lots, and all of it together is worth no more than the insurance has.
    """

    code = "E217"
    advice = "add dollars instead, or a token that docs/perpetuals.md lists"


class LeverageTooHigh(ActionFault):
    """The market does not allow so much leverage."""

    code = "E218"
    advice = "choose no more than outcry market perpetuals shows"


class NotPerpetual(ActionFault):
    """The action needs a perpetual market."""

    code = "E219"
    advice = "choose one from outcry market perpetuals"


class IsolationRefused(ActionFault):
    """No subaccount is free for an isolated position, or an isolated one is asked for more.

    Only a main account opens isolated positions, and each has one market.
    """

    code = "E247"
    advice = "send it from the main account, and empty a subaccount if all are in use"


class PositionTooLarge(ActionFault):
    """The position, or the open interest of its market, would be too large."""

    code = "E248"
    advice = "make the order smaller, or wait until others have closed positions"


class BeingLiquidated(ActionFault):
    """The order is that of a liquidation, and its account can neither change nor cancel it."""

    code = "E249"
    advice = "add margin with outcry margin add, which ends the liquidation"


class FarFromMark(ActionFault):
    """The order would rest, or the offer would trade, at a price too much worse than the mark."""

    code = "E253"
    advice = "choose a price nearer to the mark, which outcry market perpetuals shows"
