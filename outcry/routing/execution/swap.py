"""A swap as it is stored and reported."""

from typing import Literal

import msgspec

from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.intent import SwapOrder, SwapTerms

SwapState = Literal["open", "filled", "stopped", "expired", "failed"]
Place = Literal["chain", "safe", "outcry"]


class SwapPart(msgspec.Struct, frozen=True):
    """An order for one place. Whatever is signed for it is stored under its `key`."""

    key: str
    place: Place
    order: SwapOrder


class SwapFill(msgspec.Struct, frozen=True):
    """The balance changes of one trade. `reference` is its transaction hash or envelope id."""

    place: Place
    account: bytes
    sold: int
    bought: int
    reference: bytes
    time_s: int


class Swap(msgspec.Struct, kw_only=True):
    """A swap and its fills so far. `reason` and `code` say why it is waiting or has ended."""

    id: str
    terms: SwapTerms
    order: SwapOrder
    quoted_sold: int
    quoted_bought: int
    needs_approvals: bool
    begun_s: int
    times_s: list[float]  # of the present slice, and of those to come
    is_quoted_on_outcry: bool = False  # in part; then it waits for Outcry if the chain lacks money
    state: SwapState = "open"
    reason: str = ""
    code: str = ""
    attempts: int = 0
    parts: list[SwapPart] = []  # of the present slice, without a known outcome
    is_last_slice: bool = False  # and none of its parts has failed
    fills: list[SwapFill] = []
    gas_wei: int = 0  # also of approvals, and of transactions that failed

    @property
    def deadline_s(self) -> int:
        """The time at which the swap expires, in seconds."""
        return self.begun_s + self.terms.within_s

    @property
    def sold(self) -> int:
        """The amount sold so far."""
        return sum(fill.sold for fill in self.fills)

    @property
    def bought(self) -> int:
        """The amount bought so far."""
        return sum(fill.bought for fill in self.fills)

    @property
    def left(self) -> int:
        """The part of the swap's exact input or output that is still unfilled."""
        return max(0, self.order.amount - self.terms.sides(self.sold, self.bought)[0])

    @property
    def shortfall_ppm(self) -> int:
        """The slippage from the first quote, excluding gas. Negative if the price improved."""
        expected = self.sold * self.quoted_bought
        return round(PPM * (1 - self.bought * self.quoted_sold / expected)) if expected else 0
