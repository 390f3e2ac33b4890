"""Joins an account's trades, private trades and the fills of features into one list."""

import heapq
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import islice
from typing import Final, Protocol

from msgspec.structs import asdict

from outcry import features
from outcry.answers.activity import AccountFillView
from outcry.node.api.routes.accounts import own_trade_view
from outcry.node.api.routes.offers import private_trade
from outcry.node.api.texts import hexed
from outcry.storage import Index, PrivateTradeRow, TradeRow

_READ_GROWTH: Final = 4  # each reading of a market's fills is so many times as long as the last


class FillSource(Protocol):
    """A feature's additions to the fills of accounts; its service lists them in `FILL_SOURCES`."""

    def markets(self, index: Index, account: bytes) -> set[int]:
        """Return the markets in which the feature may have fills of this account."""

    def complete(
        self,
        reader: "FillReader",
        account: bytes,
        market: int,
        count: int,
        fills: list[AccountFillView],
    ) -> list[AccountFillView]:
        """Return `fills` with the feature's details, and with its own newest `count` fills."""


@cache
def _fill_sources() -> Sequence[FillSource]:
    return features.declared("service", "FILL_SOURCES")


@dataclass(frozen=True)
class FillReader:
    """A blocking reader of the newest `limit` fills up to `height`. `symbols` are by market id."""

    index: Index
    symbols: Sequence[str]
    height: int
    limit: int

    def read(self, accounts: Sequence[bytes], market: int | None) -> list[AccountFillView]:
        """The fills of these accounts in one market or (None) in all, newest first."""
        sources = [
            self._of_market(account, one)
            for account in accounts
            for one in (self._markets(account) if market is None else [market])
        ]
        return list(islice(heapq.merge(*sources, key=lambda fill: -fill.height), self.limit))

    def _markets(self, account: bytes) -> list[int]:
        others = [source.markets(self.index, account) for source in _fill_sources()]
        markets = self.index.traded_markets(account).union(*others)
        # The history may be ahead, and have markets that were listed after `height`.
        return sorted(market for market in markets if market < len(self.symbols))

    def _of_market(self, account: bytes, market: int) -> Iterator[AccountFillView]:
        """Fills, newest first. More are read only when those before have been taken."""
        taken = 0
        while taken < self.limit:
            count = min(self.limit, max(1, _READ_GROWTH * taken))
            fills = self._newest(account, market, count)
            yield from fills[taken:]
            if len(fills) < count:
                return
            taken = count

    def _newest(self, account: bytes, market: int, count: int) -> list[AccountFillView]:
        index, height = self.index, self.height
        trades = index.account_trades(account, market, count, height_max=height)
        private = index.private_trades(account, count, market=market, height_max=height)
        fills = [self._of_trade(row, account) for row in trades]
        fills += [self._of_private(row, account) for row in private]
        for source in _fill_sources():
            fills = source.complete(self, account, market, count, fills)
        return sorted(fills, key=lambda fill: -fill.height)[:count]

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
        return AccountFillView(
            number=0,
            time_ms=row.time_ms,
            height=row.height,
            price=row.price,
            size=row.size,
            side=trade.side,
            role="maker" if row.owner == account else "taker",
            order=row.offer if row.owner == account else 0,
            fee=trade.fee or 0,
            account=hexed(account),
            market=trade.market,
            cause="private",
            realised=None,
        )
