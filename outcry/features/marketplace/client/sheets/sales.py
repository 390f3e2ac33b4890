"""A seller's sales as a table for spreadsheets.

Each sale has a row, also an open one, without the buyer's postal address. `total` is the payment
into escrow. `refunded`, `commission`, `arbiter_fee` and `proceeds` are the parts that the buyer,
the network, the arbiter and the seller have got so far.
"""

import csv
import io
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Final

from outcry.client import amounts
from outcry.exchange.types.genesis import Token
from outcry.features.marketplace.types.responses import PurchaseView
from outcry.primitives.text.human_text import harmless

_TEXTS: Final = ("state", "listing", "title", "variant", "quantity", "shipping", "token")
_AMOUNTS: Final = ("total", "refunded", "commission", "arbiter_fee", "proceeds")
COLUMNS: Final = ("purchase", "paid_utc", "changed_utc", "buyer", *_TEXTS, *_AMOUNTS)
# Also after a separator: a spreadsheet that expects the other one begins a cell there.
_FORMULA = re.compile('(^|[,;])(?=[ "]*[-=+@\uff0d\uff1d\uff0b\uff20])')


@dataclass(frozen=True)
class SalesTable:
    """The stored `sales`, newest first. The network has `forgotten` so many purchases and sales."""

    sales: list[PurchaseView]
    forgotten: int
    tokens: Mapping[str, Token]

    def rows(self) -> list[dict[str, str | int]]:
        """Each sale by `COLUMNS`, with amounts in whole tokens."""
        return [dict(zip(COLUMNS, self._cells(sale), strict=True)) for sale in self.sales]

    def csv(self, point: str = ".") -> str:
        """A CSV file without formulas. With the `point` ",", semicolons separate its columns."""
        text = io.StringIO()
        writer = csv.writer(text, delimiter=";" if point == "," else ",", lineterminator="\n")
        writer.writerow(COLUMNS)
        for row in self.rows():
            writer.writerow(
                str(cell).replace(".", point) if name in _AMOUNTS else _inert(str(cell))
                for name, cell in row.items()
            )
        return text.getvalue()

    def _cells(self, sale: PurchaseView) -> list[str | int]:
        return [
            *(sale.number, _utc(sale.paid_ms), _utc(sale.changed_ms), sale.buyer.address),
            *(getattr(sale, name) for name in _TEXTS),
            *(amounts.text(getattr(sale, name), self.tokens[sale.token]) for name in _AMOUNTS),
        ]


def _utc(time_ms: int) -> str:
    return f"{datetime.fromtimestamp(time_ms // 1_000, UTC):%Y-%m-%d %H:%M:%S}"


def _inert(cell: str) -> str:
    return _FORMULA.sub(r"\1'", " ".join(harmless(cell).split()))
