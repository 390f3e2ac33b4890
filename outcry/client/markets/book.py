"""A market's book kept up to date from a stream, and checked against the node's checksum.

    book = LocalBook("BTC-USD")
    book.begin(snapshot)
    view = book.change(update)     # raises BookDiverged when it is no longer the node's

The node sends the best levels of each side, then what changed; a size of 0 takes a level away.
"""

from collections.abc import Sequence
from zlib import crc32

from outcry.answers.markets import BookData, BookView
from outcry.client.faults import BookDiverged

CHECKSUM_LEVELS = 25


class LocalBook:
    """A local copy of one market's best levels, updated from a stream."""

    def __init__(self, market: str) -> None:
        self._market = market
        self._bids: dict[int, int] = {}
        self._asks: dict[int, int] = {}

    def begin(self, snapshot: BookData, height: int) -> BookView:
        """Reset the book to a snapshot.

        Errors: `BookDiverged`.
        """
        self._bids.clear()
        self._asks.clear()
        return self.change(snapshot, height)

    def change(self, change: BookData, height: int) -> BookView:
        """Apply an update and return the resulting book.

        Errors: `BookDiverged`, after which you need a new snapshot.
        """
        _put(self._bids, change.bids)
        _put(self._asks, change.asks)
        bids, asks = sorted(self._bids.items(), reverse=True), sorted(self._asks.items())
        crossed = bool(bids and asks) and bids[0][0] >= asks[0][0]
        if book_checksum(bids, asks) != change.checksum or crossed != (change.auction is not None):
            raise BookDiverged(self._market, change.sequence)
        return BookView(
            self._market,
            height,
            change.sequence,
            change.checksum,
            bids,
            asks,
            change.auction,
            change.closed,
            reopens_ms=change.reopens_ms,
        )


def book_checksum(bids: Sequence[tuple[int, int]], asks: Sequence[tuple[int, int]]) -> int:
    """CRC-32 of "price:size,...|price:size,...": the best 25 bids, and the best 25 asks."""
    sides = (
        ",".join(f"{price}:{size}" for price, size in side[:CHECKSUM_LEVELS])
        for side in (bids, asks)
    )
    return crc32("|".join(sides).encode())


def _put(side: dict[int, int], levels: Sequence[tuple[int, int]]) -> None:
    for price, size in levels:
        if size:
            side[price] = size
        else:
            side.pop(price, None)
