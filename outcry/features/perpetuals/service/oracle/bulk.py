"""Exchanges that answer one request with all their tickers.

    ticker.follow("SOL", tick)      # from now on, each request is for all assets

The request names no symbol, so a delisting cannot make it fail. The answer is only split into rows
at first. Each row is decoded alone, so a malformed one costs no other.
"""

from abc import abstractmethod
from collections import deque
from collections.abc import Iterator
from fractions import Fraction
from typing import Annotated, ClassVar, Final

import msgspec

from outcry.features.perpetuals.service.oracle.tickers import (
    POLL_INTERVAL_MS,
    Request,
    Ticker,
    Top,
    Unusable,
    joined,
)
from outcry.primitives.codec import UNDECODABLE

BULK_BYTES_MAX: Final = 2 << 20  # as sent, and unpacked; a larger answer gives no quote
ROWS_ITEMS_MAX: Final = 5_000  # nor does one with more tickers,
BRACKETS_ITEMS_MAX: Final = 50_000  # or with more arrays and objects, which are slow to decode

Rows = Annotated[list[msgspec.Raw], msgspec.Meta(max_length=ROWS_ITEMS_MAX)]
RowsByPair = Annotated[dict[str, msgspec.Raw], msgspec.Meta(max_length=ROWS_ITEMS_MAX)]


class BulkTicker(Ticker):
    """An exchange that is asked for all its tickers, once operators have listed a market."""

    bulk_path: ClassVar[str]
    bulk_requests_per_minute: ClassVar[int]

    @abstractmethod
    def pair(self, asset: str, /) -> str:
        """The exchange's name for the market of an asset against dollars."""

    @abstractmethod
    def tops(self, body: bytes, pairs: set[str], /) -> Iterator[tuple[str, Top]]:
        """The well-formed tickers of these pairs. Errors: those in `UNDECODABLE`."""

    def follow(self, asset: str, _tick: Fraction, /) -> None:
        assets = dict.fromkeys(one for request in self._turns for one in request.assets)
        if asset in assets:
            return
        self._optional.add(asset)
        url, limit = joined(self._url, self.bulk_path), self.bulk_requests_per_minute
        self._turns = deque([Request(url, [*assets, asset], limit, BULK_BYTES_MAX)])
        self._turn_ms = POLL_INTERVAL_MS

    def _read(self, request: Request, body: bytes) -> dict[str, Top | None]:
        if self._optional.isdisjoint(request.assets):
            return super()._read(request, body)
        if body.count(b"[") + body.count(b"{") > BRACKETS_ITEMS_MAX:
            raise Unusable(f"its answer has more than {BRACKETS_ITEMS_MAX} arrays and objects")
        pairs = {asset: self.pair(asset) for asset in request.assets}
        try:
            found = dict(self.tops(body, set(pairs.values())))
        except UNDECODABLE:
            raise Unusable(f"its answer is not a list of up to {ROWS_ITEMS_MAX} tickers") from None
        if not found:
            raise Unusable("its answer has no bid and ask of any asset")
        return {asset: found.get(pair) for asset, pair in pairs.items()}
