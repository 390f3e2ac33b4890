"""A line of order flow: a trader's request and its time (docs/operations/devnet.md).

time_ms,trader,action,id,side,size,price,lifetime
0,alice,place,a1,sell,5,1.02,
1500,alice,replace,a1,,7,1.01,
2000,bob,place,,buy,3,,
9000,alice,cancel,a1,,,,

`size` is in base tokens, and `price` in quote tokens. `lifetime` is gtc, ioc, fok or post-only; if
it is empty, an order with a price is gtc, and one without is ioc. Unneeded columns can be left out,
and comments begin with #.
"""

import csv
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import TextIO
from unicodedata import normalize

from outcry.client import AmountOffGrid, Grid
from outcry.devnet.faults import LineUnreadable
from outcry.devnet.rows import read_rows, reading
from outcry.exchange.admission import check_actions
from outcry.exchange.types.actions import CancelClient, Lifetime, Place, Replace, SelfTrade, Side
from outcry.exchange.types.faults import MalformedEnvelope
from outcry.primitives.text.series import Row, oldest_first

COLUMNS = ["time_ms", "trader", "action", "id", "side", "size", "price", "lifetime"]
_WORDS = ("action", "side", "lifetime")  # may be written in capitals

FlowAction = Place | Replace | CancelClient


@dataclass(frozen=True, slots=True)
class FlowLine:
    """A request of `trader` at `time_ms`, which may count from anywhere.

    An order is named by its client id, which it keeps when it is replaced.
    """

    time_ms: int
    trader: str
    action: FlowAction


class _InvalidLine(Exception):
    """Why a line is wrong."""


def read_flow(path: Path, grid: Grid) -> list[FlowLine]:
    """The lines of a file, for the market of `grid`; all of them make sense.

    Errors: `LineUnreadable`.
    """
    found = []
    needed, numbers = ["trader", "action"], ["size", "price"]
    for row in read_rows(path, COLUMNS[1:], needed=needed, numbers=numbers):
        try:
            found.append((row.line, row.time_ms, _line(row, grid)))
        except (_InvalidLine, AmountOffGrid, MalformedEnvelope) as error:
            raise LineUnreadable(path, row.line, str(error)) from None
    with reading(path):
        ordered = oldest_first(found)
    for (before, before_ms, _), (number, time_ms, _) in pairwise(ordered):
        # A spreadsheet that sorts does not reverse lines of one time, but other programs do.
        if number < before and time_ms == before_ms:
            why = f"line {before} has the same time, and either may be meant first"
            raise LineUnreadable(path, number, f"{why}: put the oldest lines at the top")
    return [line for _, _, line in ordered]


class FlowWriter:
    """Writes lines as `read_flow` takes them; `count` are those so far."""

    def __init__(self, file: TextIO, grid: Grid) -> None:
        self.count = 0
        self._grid = grid
        self._rows = csv.DictWriter(file, COLUMNS, restval="", lineterminator="\n")
        self._rows.writeheader()

    def write(self, lines: Iterable[FlowLine]) -> None:
        """Add lines."""
        for line in lines:
            fields = {"time_ms": line.time_ms, "trader": line.trader}
            self._rows.writerow(fields | _cells(line.action, self._grid))
            self.count += 1


def _line(row: Row, grid: Grid) -> FlowLine:
    """Parse one row of an order flow file.

    Errors: `_InvalidLine`, `AmountOffGrid`, `MalformedEnvelope`.
    """
    cells = row.cells | {name: _word(row.cells[name]) for name in _WORDS}
    if not cells["trader"]:
        raise _InvalidLine("the trader is missing")
    read = _READERS.get(cells["action"])
    if read is None:
        raise _InvalidLine(f"action {cells['action']!r} is not one of: {', '.join(_READERS)}")
    action = read(cells, grid)
    check_actions([action])
    return FlowLine(row.time_ms, cells["trader"], action)


def _word(cell: str) -> str:
    """One of the words that a file may have, however it is written."""
    return re.sub("[ _]", "-", normalize("NFKC", cell).lower())


def _placed(cells: dict[str, str], grid: Grid) -> Place:
    if cells["side"] not in ("buy", "sell"):
        raise _InvalidLine(f"side {cells['side']!r} is not one of: buy, sell")
    price = grid.price(cells["price"]) if cells["price"] else 0
    lifetime = _lifetime(cells, Lifetime.GTC if price else Lifetime.IOC)
    if not price and lifetime not in (Lifetime.IOC, Lifetime.FOK):
        raise _InvalidLine("an order without a price must be ioc or fok")
    side, size, mode = Side[cells["side"].upper()], grid.size(cells["size"]), _SELF_TRADE
    return Place(grid.market, side, price, size, lifetime, mode, cells["id"])


def _replaced(cells: dict[str, str], grid: Grid) -> Replace:
    _check_empty(cells, "side")
    lifetime = _lifetime(cells, Lifetime.GTC)
    if lifetime not in (Lifetime.GTC, Lifetime.POST_ONLY):
        raise _InvalidLine("the lifetime of a replaced order must be gtc or post-only")
    wanted = grid.price(cells["price"]), grid.size(cells["size"])
    post_only = lifetime is Lifetime.POST_ONLY
    return Replace(grid.market, _named(cells), *wanted, post_only, _SELF_TRADE)


def _cancelled(cells: dict[str, str], grid: Grid) -> CancelClient:
    _check_empty(cells, "side", "size", "price", "lifetime")
    return CancelClient(grid.market, _named(cells))


_SELF_TRADE = SelfTrade.CANCEL_RESTING
_READERS: dict[str, Callable[[dict[str, str], Grid], FlowAction]] = {
    "place": _placed,
    "replace": _replaced,
    "cancel": _cancelled,
}


def _lifetime(cells: dict[str, str], default: Lifetime) -> Lifetime:
    known = {_text(item): item for item in Lifetime}
    if cells["lifetime"] and cells["lifetime"] not in known:
        raise _InvalidLine(f"lifetime {cells['lifetime']!r} is not one of: {', '.join(known)}")
    return known.get(cells["lifetime"], default)


def _named(cells: dict[str, str]) -> str:
    if not cells["id"]:
        raise _InvalidLine(f"{cells['action']} needs the id of an order")
    return cells["id"]


def _check_empty(cells: dict[str, str], *columns: str) -> None:
    for column in columns:
        if cells[column]:
            raise _InvalidLine(f"{cells['action']} takes no {column}: leave it empty")


def _cells(action: FlowAction, grid: Grid) -> dict[str, str]:
    """The columns of a line after its trader."""
    if isinstance(action, CancelClient):
        return {"action": "cancel", "id": action.client_id}
    values = {
        "size": grid.size_text(action.size),
        "price": grid.price_text(action.price) if action.price else "",
    }
    if isinstance(action, Replace):
        lifetime = Lifetime.POST_ONLY if action.post_only else Lifetime.GTC
        named = {"action": "replace", "id": str(action.order)}
        return named | values | {"lifetime": _text(lifetime)}
    named = {"action": "place", "id": action.client_id, "side": action.side.name.lower()}
    return named | values | {"lifetime": _text(action.lifetime)}


def _text(lifetime: Lifetime) -> str:
    return lifetime.name.lower().replace("_", "-")
