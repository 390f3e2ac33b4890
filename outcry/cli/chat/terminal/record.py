"""The trading record of an account, which its owner cannot choose.

    await Records(viewer).of(account)      # "+3.2% in 30 days, at worst 4.8% below its best"

It includes orders that the account never showed to a room. The node computes it from the chain
(docs/trading/risk.md).
"""

import math
import time
from typing import TYPE_CHECKING, Final

from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.client import RiskView, Viewer

FRESH_S: Final = 600.0  # after this, a record is requested again
_DIGITS: Final = 3  # a tenth of a percent
RECORDS_ITEMS_MAX: Final = 200  # remembered; then the oldest is forgotten


class Records:
    """The records of accounts that show orders in a room."""

    def __init__(self, viewer: "Viewer") -> None:
        self._viewer = viewer
        self._known: dict[bytes, tuple[float, str]] = {}

    async def of(self, account: bytes) -> str:
        """An account's record in a line, or the node's error."""
        fetched_s, text = self._known.get(account, (-math.inf, ""))
        if time.monotonic() - fetched_s > FRESH_S:
            try:
                text = record_text(await self._viewer.account_risk(account))
            except RemoteFault as fault:
                text = f"{fault.code} {fault.sentence}"
            self._known.pop(account, None)
            self._known[account] = time.monotonic(), text
            if len(self._known) > RECORDS_ITEMS_MAX:
                del self._known[next(iter(self._known))]
        return text


def record_text(risk: "RiskView") -> str:
    """The record in words. It is time-weighted: deposits and withdrawals are no gain or loss."""
    if not risk.days:
        return "nothing yet, as there was no money to trade with"
    gained = round(math.prod(1 + day.gain for day in risk.days) - 1, _DIGITS) + 0.0  # never -0.0
    days = "today" if len(risk.days) == 1 else f"in {len(risk.days)} days"
    fell = risk.maximum_drawdown.figure
    worst = f", at worst {fell:.1%} below its best" if fell else ""
    return f"{gained:+.1%} {days}{worst}"
