"""The ledger's entries for a wallet's swaps on outside exchanges, from its records.

Tokens on the chain are no holdings. So each trade has a transfer before and after it, and the
three sum to nothing. The parts of a swap on Outcry are among the node's trades.
"""

from collections.abc import Iterator
from pathlib import Path

from outcry.answers.ledger import LedgerEntry, own_transfer
from outcry.client.ledger.parts import LedgerPart
from outcry.client.store import RecordStore
from outcry.routing.execution.swap import Swap, SwapFill


def outside_swaps(folder: Path, owner: str) -> LedgerPart:
    """Read an owner's swaps on all chains from a wallet's store. Errors: `RecordUnusable`."""
    entries: list[LedgerEntry] = []
    for records in map(RecordStore, sorted(folder.glob(f"*-{owner}"))):
        for name in records.names("swaps"):
            if (swap := records.get(f"swaps/{name}", Swap)) is not None:
                outside = (fill for fill in reversed(swap.fills) if fill.place != "outcry")
                entries += [entry for fill in outside for entry in _entries(swap, fill)]
    return LedgerPart(entries)


def _entries(swap: Swap, fill: SwapFill) -> Iterator[LedgerEntry]:
    sell, buy, time_ms = swap.order.sell, swap.order.buy, 1_000 * fill.time_s
    reference = f"0x{fill.reference.hex()} of swap {swap.id}"
    trade = LedgerEntry(time_ms, "outside swap", "trade", fill.place, reference=reference)
    trade = trade.with_change(buy.decimal(fill.bought), buy.symbol)
    yield own_transfer(time_ms, fill.place, sell.decimal(fill.sold), sell.symbol, reference)
    yield trade.with_change(sell.decimal(-fill.sold), sell.symbol)
    yield own_transfer(time_ms, fill.place, buy.decimal(-fill.bought), buy.symbol, reference)
