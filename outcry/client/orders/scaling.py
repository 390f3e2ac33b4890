"""Scaled orders: many limit orders between two prices, for one size in all.

    scale(grid, Side.BUY, size=50, prices=(100, 91), orders=10)        # in lots and ticks

Prices are as even as the market's ticks allow. Sizes add up exactly: each order gets what its part
of the whole, rounded down, has grown by.
"""

from fractions import Fraction

from outcry.client.amounts import Grid
from outcry.client.faults import AmountOffGrid
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Lifetime, Place, SelfTrade, Side


def scale(
    grid: Grid,
    side: Side,
    size: int,
    prices: tuple[int, int],
    orders: int,
    growth: Fraction = Fraction(1),
    client_id: str = "",
    lifetime: Lifetime = Lifetime.GTC,
) -> list[Place]:
    """`orders` limit orders for `size` lots, from the first to the last of the two `prices`.

    The last is `growth` times as large as the first, those between in equal steps. With a
    `client_id` theirs are "ID-1", "ID-2" and so on.
    Errors: `AmountOffGrid` for more orders than an envelope takes, than there are prices, or lots.
    """
    first, last = prices
    if not 2 <= orders <= ACTIONS_ITEMS_MAX:
        raise AmountOffGrid(f"a scale cannot have {orders} orders; choose 2 to {ACTIONS_ITEMS_MAX}")
    if abs(last - first) < orders - 1:
        raise AmountOffGrid(
            f"between the prices there is room for {abs(last - first) + 1} orders; choose fewer, "
            "or prices further apart"
        )
    steps = orders - 1
    weights = [steps + (growth - 1) * place for place in range(orders)]
    whole = sum(weights)
    ends = [int(size * sum(weights[: place + 1]) / whole) for place in range(orders)]
    lots = [end - start for start, end in zip([0, *ends], ends, strict=False)]
    if min(lots) < 1:
        raise AmountOffGrid(
            f"{grid.size_text(size)} {grid.base.symbol} are too little for {orders} orders; choose "
            "fewer, or a larger size"
        )
    return [
        Place(
            grid.market,
            side,
            first + round(Fraction((last - first) * place, steps)),
            lots[place],
            lifetime,
            SelfTrade.CANCEL_RESTING,
            f"{client_id}-{place + 1}" if client_id else "",
        )
        for place in range(orders)
    ]
