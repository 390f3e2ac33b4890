"""The errors of liquidity pools, conversions and flash loans."""

from outcry.exchange.types.faults.orders import ActionFault


class NoLiquidityPool(ActionFault, code="E671"):
    """Perpetual markets and markets with regular auctions have no liquidity pool."""

    advice = "choose a spot market that trades continuously: outcry market list"


class InvalidRange(ActionFault, code="E672"):
    """The bounds are out of order or off the pool's spacing, or a range order spans the price."""

    advice = "correct the range, or let outcry liquidity add round it"


class PoolPriceMoved(ActionFault, code="E673"):
    """The pool's price is outside the prices that the provider accepts."""

    advice = "look at the price, and repeat this"


class DepositTooSmall(ActionFault, code="E674"):
    """A position, reward or cover is below the minimum, or below those of a pool's 8 sponsors."""

    advice = "deposit more"


class TooManyPositions(ActionFault, code="E675"):
    """An owner can have 100 liquidity positions."""

    advice = "remove one with outcry liquidity remove"


class UnknownPosition(ActionFault, code="E676"):
    """The account has no liquidity position with this number."""

    advice = "look it up with outcry liquidity list"


class PositionTooYoung(ActionFault, code="E677"):
    """A liquidity position must be a minute old before its earnings can be collected."""

    advice = "repeat this in a minute"


class CoverRefused(ActionFault, code="E678"):
    """Cover needs a wide range, a price near its mean, and a sponsor's free money."""

    advice = "add the position without cover"


class RangeOrderFixed(ActionFault, code="E294"):
    """The size of a range order cannot be changed."""

    advice = "remove all of it, or add a second one"


class InvalidRoute(ActionFault, code="E679"):
    """The conversion's markets do not form a connected route, or a market appears twice."""

    advice = "let outcry convert choose the route"


class SlippageExceeded(ActionFault, code="E680"):
    """The conversion would exceed its slippage limit."""

    advice = "get a new quote, or allow more slippage"


class FlashLoanRefused(ActionFault, code="E681"):
    """A flash loan is outside an atomic group, or exceeds the maximum amount."""

    advice = "send it in an envelope with Together, or borrow less"
