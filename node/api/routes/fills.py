"""Joins an account's trades, private trades and the fills of features into one list."""

import heapq
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache, partial
from itertools import groupby, islice
from operator import attrgetter
from typing import Any, Final, NamedTuple, Protocol, TypeVar

from msgspec.structs import asdict

from outcry.answers.activity import AccountFillView
from outcry.features.parts.api import ApiPart
from outcry.node.api.routes.accounts import own_trade_view
from outcry.node.api.routes.offers import private_trade
from outcry.node.api.texts import hexed
from outcry.storage import QUERY_ROWS_MAX, Index, PrivateTradeRow, Span, TradeRow
from outcry.storage.history.spans import WHOLE

_READ_GROWTH: Final = 4  # each page of a market's rows is so many times as long as the last
_ROWS_PER_FILL: Final = 2  # at most, in one scan: reversing a position makes two margin entries

Row = TypeVar("Row")


class FillSource(Protocol):
    """A feature's additions to the fills of accounts, which it declares in `fill_sources`."""

    def markets(self, index: Index, account: bytes) -> set[int]:
        """Return the markets in which the feature may have fills of this account."""

    def rows(self, reader: "FillReader", account: bytes, market: int) -> Iterator[Any]:
        """Return the feature's rows about these fills, by means of `reader.scan`."""

    def complete(
        self, symbol: str, rows: list[Any], fills: list[AccountFillView]
    ) -> list[AccountFillView]:
        """Add the details and the fills in `rows` to the `fills` of one block; all newest first."""


@cache
def _fill_sources() -> Sequence[FillSource]:
    return ApiPart.gather(lambda part: part.fill_sources)


class _Found(NamedTuple):
    """A row from the scan with the number `source`."""

    account: bytes
    market: int
    source: int
    row: Any


@dataclass(frozen=True)
class FillReader:
    """A blocking reader of `limit` fills in a `span`, up to `height`. `symbols` are by id."""

    index: Index
    symbols: Sequence[str]
    height: int
    limit: int
    span: Span = WHOLE

    def read(self, accounts: Sequence[bytes], market: int | None) -> list[AccountFillView]:
        """The fills of these accounts in one market or (None) in all, in the span's direction.

        The cursor of an ascending page is a height, so it ends with a whole block.
        """
        is_ascending, height = self.span.is_ascending, attrgetter("row.height")
        rows_max = None if is_ascending else _ROWS_PER_FILL * self.limit
        scans = [
            map(partial(_Found, account, one, source), islice(rows, rows_max))
            for account in accounts
            for one in (self._markets(account) if market is None else [market])
            for source, rows in enumerate(self._scans(account, one))
        ]
        fills: list[AccountFillView] = []
        for _, block in groupby(heapq.merge(*scans, key=height, reverse=not is_ascending), height):
            for (account, one), found in groupby(block, attrgetter("account", "market")):
                fills += self._join(account, one, list(found))
                if len(fills) >= self.limit and not is_ascending:
                    return fills[: self.limit]
            if len(fills) >= self.limit:
                break
        return fills

    def scan(self, read: Callable[..., list[Row]], cursor: str) -> Iterator[Row]:
        """Yield the rows of a query of the index, reading each page only when it is needed."""
        count, before, span = 1, None, self.span
        while True:
            rows = read(count, before, height_max=self.height, span=span)
            yield from rows
            if len(rows) < count:
                return
            count, last = min(_READ_GROWTH * count, QUERY_ROWS_MAX), getattr(rows[-1], cursor)
            if span.is_ascending:
                span = Span(after=last, to_ms=span.to_ms)
            else:
                before, span = last, WHOLE

    def _markets(self, account: bytes) -> list[int]:
        others = [source.markets(self.index, account) for source in _fill_sources()]
        markets = self.index.traded_markets(account).union(*others)
        # The history may be ahead, and have markets that were listed after `height`.
        return sorted(market for market in markets if market < len(self.symbols))

    def _scans(self, account: bytes, market: int) -> list[Iterator[Any]]:
        return [
            self.scan(partial(self.index.account_trades, account, market), "number"),
            self.scan(partial(self.index.private_trades, account, market=market), "position"),
            *(source.rows(self, account, market) for source in _fill_sources()),
        ]

    def _join(self, account: bytes, market: int, found: list[_Found]) -> list[AccountFillView]:
        """Make the fills of one block in one market from the rows of all `_scans`."""
        step = -1 if self.span.is_ascending else 1
        rows: list[list[Any]] = [[], [], *([] for _ in _fill_sources())]
        for one in found[::step]:
            rows[one.source].append(one.row)
        trades, private, *others = rows
        fills = [self._of_trade(row, account) for row in trades]
        fills += [self._of_private(row, account) for row in private]
        for source, own in zip(_fill_sources(), others, strict=True):
            fills = source.complete(self.symbols[market], own, fills)
        return fills[::step]

    def _of_trade(self, row: TradeRow, account: bytes) -> AccountFillView:
        return AccountFillView(
            **asdict(own_trade_view(row, account)),
            account=hexed(account),
            market=self.symbols[row.market],
            cause="trade",
            realised=None,
        )

    def _of_private(self, row: PrivateTradeRow, account: bytes) -> AccountFillView:
        trade = private_trade(row, self.symbols[row.market], account)
        order = row.offer if row.owner == account else 0
        return AccountFillView(
            number=0,
            time_ms=row.time_ms,
            height=row.height,
            price=row.price,
            size=row.size,
            side=trade.side,
            role="maker" if row.owner == account else "taker",
            order=order,
            origin=order,
            fee=trade.fee or 0,
            account=hexed(account),
            market=trade.market,
            cause="private",
            realised=None,
        )
