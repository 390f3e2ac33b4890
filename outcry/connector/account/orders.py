"""An order as a bot sees it: with one number for its whole life, and with running totals."""

from collections import Counter
from collections.abc import Iterable, Iterator
from operator import attrgetter
from typing import Self

import msgspec
from msgspec.structs import replace

from outcry.answers.activity import AccountFillView
from outcry.client.views import OrderView

OFF_BOOK_IDS = 2**50  # ids from here on are those of fills that are no public trades
OFF_BOOK_IDS_PER_BLOCK = 2**16
SUBSTITUTE_ID = "outcry-order-"

_TERMS = attrgetter(
    *("side", "price", "wanted_value", "lifetime", "until_ms", "trigger"),
    *("is_take_profit", "is_reduce_only", "self_trade"),
)
_ALIVE = ("open", "waiting")
_PARENTS = ("twap", "participation", "all-or-none", "at-market")
_FORCED_CLIENT_IDS = {  # by which clients recognise the exchange's own orders
    "deleveraging": "autoclose-{}",
    "counterparty": "adl_autoclose",
    "end": "settlement_autoclose-{}",
}


class Order(msgspec.Struct, omit_defaults=True):
    """An order, in ticks and lots. Its `price` is 0 at the market.

    trigger    the price for which a stop waits, otherwise 0
    current    the exchange's number for it now: a triggered or amended order gets a new one
    is_parent  whether `current` trades through child orders
    value      the quote units for which its `filled` lots were traded
    end        why it has ended, in the node's word; empty while it is open

    A market order with a `wanted_value` is for so many quote units. Its request has no size.
    """

    number: int
    market: str
    client_id: str
    side: str
    price: int
    size: int
    lifetime: str
    time_ms: int = 0
    updated_ms: int = 0
    until_ms: int = 0
    trigger: int = 0
    triggered_ms: int = 0
    is_take_profit: bool = False
    is_reduce_only: bool = False
    self_trade: str = "EXPIRE_MAKER"
    current: int = 0
    is_parent: bool = False
    filled: int = 0
    value: int = 0
    end: str = ""
    wanted_value: int = 0

    @classmethod
    def as_placed(cls, row: OrderView) -> Self:
        """Return an order of a node's history as it was before anything happened to it."""
        return cls(
            *(row.order, row.market, row.client_id, row.side, row.price, row.size),
            lifetime=row.lifetime or "gtc",
            time_ms=row.time_ms,
            until_ms=row.until_ms,
            trigger=row.trigger,
            is_take_profit=row.type == "take-profit",
            is_parent=row.kind in _PARENTS,
        )

    @classmethod
    def of_row(cls, row: OrderView) -> Self:
        """Return a merged order of a node's history as it is now."""
        return replace(
            cls.as_placed(row),
            size=row.size - row.filled + row.traded,
            updated_ms=row.ended_ms or row.triggered_ms or row.time_ms,
            triggered_ms=row.triggered_ms,
            current=row.current or row.order,
            filled=row.traded,
            value=row.quote_volume,
            end="" if row.status in _ALIVE else row.status,
        )

    @classmethod
    def for_fill(cls, fill: AccountFillView) -> Self:
        """Return the order that stands for a fill outside the book, before that is counted."""
        client_id = _FORCED_CLIENT_IDS.get(fill.cause, "").format(fill.height)
        terms = fill.side, fill.price, fill.size, "ioc"
        return cls(fill.order, fill.market, client_id, *terms, fill.time_ms, fill.time_ms)

    def count(self, fill: AccountFillView, tick_units: int) -> None:
        """Add a fill to the totals."""
        self.filled += fill.size
        self.value += fill.size * fill.price * tick_units
        if self.filled >= self.size:
            self.end = "filled"

    @property
    def shown_id(self) -> str:
        """The client id, or a substitute for it: clients take no order without one."""
        return self.client_id or f"{SUBSTITUTE_ID}{self.number}"

    @property
    def is_untriggered(self) -> bool:
        """Whether it is a stop that has not become an ordinary order."""
        return bool(self.trigger and not self.triggered_ms)

    def take_terms(self, request: "Order") -> None:
        """Take from the request what nodes do not show. A market order hides its limit."""
        self.price, self.wanted_value = request.price and self.price, request.wanted_value
        self.lifetime, self.until_ms = request.lifetime, request.until_ms
        self.is_reduce_only, self.self_trade = request.is_reduce_only, request.self_trade

    def answers(self, request: "Order") -> bool:
        """Whether `request` asks for this order. The exchange may have cut a reduce-only one."""
        is_cut = request.is_reduce_only and self.size < request.size
        has_size = is_cut or request.size in (0, self.size)
        return has_size and _TERMS(self) == _TERMS(request)


def off_book_height(number: int) -> int:
    """Return the block of the fill outside the book that has this id, or 0 for a lower id."""
    return max(number - OFF_BOOK_IDS, 0) // OFF_BOOK_IDS_PER_BLOCK


def with_ids(fills: Iterable[AccountFillView]) -> Iterator[AccountFillView]:
    """Number the fills outside the book, such as deleveraging, and give each an order.

    `fills` come oldest first. A fill gets the same id from a stream and from any node's history.
    """
    counts = Counter[tuple[str, int]]()
    for fill in fills:
        if fill.number:
            yield fill
            continue
        counts[place := (fill.market, fill.height)] += 1
        number = OFF_BOOK_IDS + fill.height * OFF_BOOK_IDS_PER_BLOCK + counts[place]
        yield replace(fill, number=number, order=number, origin=number)
