"""Where a validator gets prices from: the one interface of all sources.

nursery.start_soon(source.run)          # whatever waits happens in there
quote = source.quote("BTC", now_ms)     # at once, None if it has none
"""

from abc import ABC, abstractmethod
from dataclasses import dataclass
from fractions import Fraction
from typing import Literal

import trio

Kind = Literal["exchange", "chain", "own book", "simulated"]


@dataclass(frozen=True, slots=True)
class Quote:
    """A quote: one whole asset was worth `price` dollars at `time_ms`, by this machine's clock."""

    price: Fraction
    time_ms: int


class Source(ABC):
    """A source of prices. `trouble` says why it has none, or an old one; else it is empty."""

    name: str
    kind: Kind
    trouble = ""

    @abstractmethod
    def quote(self, asset: str, now_ms: int) -> Quote | None:
        """The newest price of an asset such as "BTC", however old. Never waits, never raises."""

    def quiet_quote(self, _asset: str, /) -> Quote | None:
        """The newest price of a book that has stood still for a while: it is quiet, or frozen."""
        return None

    def trouble_with(self, _asset: str, /) -> str:
        """Why the last attempt gave no good quote of this asset; empty if that is not known."""
        return ""

    def follow(self, _asset: str, _tick: Fraction, /) -> "Source | None":
        """Also quote an asset that operators have listed; a source that has to run for that."""
        return None

    async def run(self) -> None:
        """Keep the quotes new until cancelled; nothing that comes from outside ends this."""
        await trio.lowlevel.checkpoint()
