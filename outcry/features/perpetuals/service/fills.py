"""Adds causes, realised PnL and forced closes to an account's fills in perpetual markets."""

from collections import deque
from collections.abc import Iterator
from functools import partial
from typing import Final

from msgspec.structs import replace

from outcry.answers.activity import AccountFillView
from outcry.features.perpetuals.service.tables import (
    ENTRIES_IN_MARKET,
    POSITION_CHANGES,
    MarginEntryRow,
)
from outcry.node.api.routes.fills import FillReader, FillSource
from outcry.node.api.texts import hexed
from outcry.storage import Index

_ROLES_WITHOUT_TRADE: Final = {"deleveraging": "taker", "counterparty": "maker", "end": "taker"}


class PositionFills(FillSource):
    """The fills that follow from an account's margin entries."""

    def markets(self, index: Index, account: bytes) -> set[int]:
        return index.distinct(ENTRIES_IN_MARKET, (account,))

    def rows(self, reader: FillReader, account: bytes, market: int) -> Iterator[MarginEntryRow]:
        read = partial(reader.index.page, POSITION_CHANGES, (account, market))
        return reader.scan(read, "position")

    def complete(
        self, symbol: str, rows: list[MarginEntryRow], fills: list[AccountFillView]
    ) -> list[AccountFillView]:
        public = deque(fill for fill in fills if fill.cause != "private")
        private = deque(fill for fill in fills if fill.cause == "private")
        return list(_join(symbol, iter(rows), public, private))


def _join(
    symbol: str, entries: Iterator[MarginEntryRow], *queues: deque[AccountFillView]
) -> Iterator[AccountFillView]:
    """Pair one market's trades with its margin entries. All come newest first."""
    for entry in entries:
        if entry.kind in _ROLES_WITHOUT_TRADE:
            yield _of_entry(symbol, entry)
            continue
        matching = [queue for queue in queues if queue and _is_part(entry, queue[0])]
        if not matching:  # its trade has been pruned
            break
        fill = min(matching, key=lambda queue: queue[0].size).popleft()
        # A trade that reverses a position closes it first, with an entry of its own.
        closing = next(entries, entry) if abs(entry.size) < fill.size else entry
        cause = fill.cause if entry.kind == "trade" else entry.kind
        yield replace(fill, cause=cause, realised=closing.units)
    for queue in queues:
        yield from queue


def _of_entry(symbol: str, row: MarginEntryRow) -> AccountFillView:
    return AccountFillView(
        number=0,
        time_ms=row.time_ms,
        height=row.height,
        price=row.price,
        size=abs(row.size),
        side="buy" if row.size > 0 else "sell",
        role=_ROLES_WITHOUT_TRADE[row.kind],
        order=0,
        fee=row.fee,
        account=hexed(row.account),
        market=symbol,
        cause=row.kind,
        realised=row.units,
    )


def _is_part(entry: MarginEntryRow, fill: AccountFillView) -> bool:
    """Whether a fill can have made this margin entry, as its last or only one."""
    lots = entry.size if fill.side == "buy" else -entry.size
    is_alike = (entry.height, entry.price, entry.fee) == (fill.height, fill.price, fill.fee)
    return is_alike and 0 < lots <= fill.size
