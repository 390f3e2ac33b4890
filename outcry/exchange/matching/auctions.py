"""The clearing price of an auction, or of any crossed book.

    clear([(105, 9), (99, 4)], [(95, 6), (101, 3)])    # Clearing(price=103, lots=9, imbalance=0)

The price is the one at which

1. most lots trade, and
2. nobody is left over who named a better price; of several such prices
3. the one with the smallest imbalance, and of several
4. the nearest to the middle of those that rules 1 and 2 allow, the lower one of two.

Exchanges say the same as *maximum volume*, *minimum surplus* and *market pressure*: the highest
price where bids are left over, the lowest where asks are (London Stock Exchange, MIT201, auction
uncrossing; Xetra, Market Model Equities, price determination in auctions). They then take what is
nearest to the last trade's price; the middle needs no trade before.

An auction needs no random end, because nobody can read sealed orders early.
"""

from collections.abc import Iterable
from typing import Final, NamedTuple

_NO_BID: Final = (-1, 0)  # below every price
_NO_ASK: Final = (2**62, 0)  # above every price


class Clearing(NamedTuple):
    """The result of an auction: `lots` trade at `price`, in ticks.

    `imbalance` more are wanted there, or offered where it is negative.
    """

    price: int
    lots: int
    imbalance: int


def clear(bids: Iterable[tuple[int, int]], asks: Iterable[tuple[int, int]]) -> Clearing | None:
    """Where levels of (price in ticks, lots) meet, the best first; None where no two of them do.

    Looks at those levels alone that trade, and at the next one of each side.
    """
    buying, selling = iter(bids), iter(asks)
    bid, wanted = next(buying, _NO_BID)
    ask, offered = next(selling, _NO_ASK)
    lots = lowest = highest = 0
    while bid >= ask:
        lowest, highest = ask, bid
        traded = min(wanted, offered)
        lots += traded
        wanted -= traded
        offered -= traded
        if not wanted:
            bid, wanted = next(buying, _NO_BID)
        if not offered:
            ask, offered = next(selling, _NO_ASK)
    if not lots:
        return None
    low, high = max(lowest, bid), min(highest, ask)  # rules 1 and 2
    left = {bid: wanted, ask: -offered}  # at any price between them nobody is left over
    price = min((low + high) // 2, high, key=lambda item: abs(left.get(item, 0)))
    return Clearing(price, lots, left.get(price, 0))
