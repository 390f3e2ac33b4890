"""The marks of perpetual markets in a state that the validators have signed.

    marks = await signed.marks()      # None if no node proves a recent state
    marks.ticks[market], marks.rate(give, get)

A node cannot forge them, but it can show a true state that is old. So a state must not be older
than one that was proven before, than the height which the node itself reports, or than one epoch.
"""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from fractions import Fraction
from typing import TYPE_CHECKING, Any, ClassVar, Final

import trio

from outcry.client.envelopes.proofs import counters_of
from outcry.client.faults import ClientFault
from outcry.client.logs import get_logger
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, margin_token
from outcry.primitives.codec import UNDECODABLE

if TYPE_CHECKING:
    from outcry.client.base_viewer import BaseViewer

log = get_logger(__name__)

MARKS_AGE_S_MAX: Final = 2.0  # older marks are proven again before they are used
EPOCH_LATE_S_MAX: Final = 300  # a state whose epoch should have ended earlier proves no price


@dataclass(frozen=True)
class Marks:
    """The prices after the block at `height`.

    ticks  the mark of each perpetual market that has one, by the market's number
    worth  what a unit of a token is worth in units of the margin token, by the token's number
    """

    height: int
    ticks: Mapping[int, int]
    worth: Mapping[int, Fraction]

    def rate(self, give: int, get: int) -> Fraction | None:
        """The units of the token `get` that a unit of `give` is worth, if both have a price."""
        if give in self.worth and get in self.worth:
            return self.worth[give] / self.worth[get]
        return None


class SignedPrices:
    """Proves the marks, and keeps them for `MARKS_AGE_S_MAX`."""

    _jumps: ClassVar[int] = 0

    def __init__(self, viewer: BaseViewer, height: Callable[[], Awaitable[int]]) -> None:
        """`height` gives one that the nodes have reported lately."""
        self._viewer, self._height = viewer, height
        self._marks: Marks | None = None
        self._read_s, self._jumps_read = 0.0, 0
        self._reading = trio.Lock()
        self._margin = margin_token(viewer.genesis.exchange)

    @classmethod
    def note_jump(cls) -> None:
        """Make all clients of this process forget their marks: a test has moved a node's clock."""
        cls._jumps += 1

    def covers(self, *tokens: int) -> bool:
        """Whether the counters can have a price for each of these tokens."""
        markets = self._viewer._known.perpetual_markets().values()
        priced = {self._margin, *(one.collateral.token for one in markets if one.collateral)}
        return priced.issuperset(tokens)

    def forget(self) -> None:
        """Prove the marks again before their next use."""
        self._marks = None

    async def marks(self) -> Marks | None:
        """The present marks, from the first node that proves them; None if none does."""
        if not self._is_fresh():
            async with self._reading:
                if not self._is_fresh():
                    jumps = self._jumps
                    self._marks = await self._read()
                    self._read_s, self._jumps_read = time.time(), jumps
        return self._marks

    def _is_fresh(self) -> bool:
        is_young = 0 <= time.time() - self._read_s < MARKS_AGE_S_MAX
        return self._marks is not None and is_young and self._jumps_read == self._jumps

    async def _read(self) -> Marks | None:
        nodes = self._viewer._nodes
        for _ in tuple(nodes.endpoints):
            try:
                return await self._prove()
            except (ValueError, ClientFault, *UNDECODABLE) as error:
                log.info("marks_unproven", node=nodes.endpoints[0], reason=str(error))
                nodes.demote(nodes.endpoints[0])
        return None

    async def _prove(self) -> Marks:
        """Fetch proven marks. Errors: ValueError if the state is old; those of `Proofs.state`."""
        reported = await self._height()
        state = await self._viewer._proofs.state()
        if state.proof.height < reported:
            raise ValueError(f"it shows block {state.proof.height}, and has reported {reported}")
        counters = counters_of(state)
        await self._check_time(counters)
        return self._marks_in(state.proof.height, counters)

    async def _check_time(self, counters: list[Any]) -> None:
        """Raise ValueError if the state's epoch is over. A development chain's clock may jump."""
        genesis, began_ms = self._viewer.genesis, _epoch_start_ms(counters)
        if began_ms is None or genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
            return
        length_ms = (await self._viewer.validators_proven()).epoch_ms(genesis.epoch_ms)
        if (began_ms + length_ms) / 1_000 + EPOCH_LATE_S_MAX < time.time():
            raise ValueError("by this machine's clock, the epoch of that state is over")

    def _marks_in(self, height: int, counters: list[Any]) -> Marks:
        found = sorted(self._viewer._known.perpetual_markets().items())
        ticks: dict[int, int] = {}
        worth = {} if self._margin is None else {self._margin: Fraction(1)}
        for (number, terms), (mark, *_) in zip(found, _contracts(counters), strict=False):
            if mark:
                ticks[number] = mark
            if mark and terms.collateral:
                token, lot_units, _ = terms.collateral
                worth[token] = Fraction(mark * terms.market.tick_units, lot_units)
        return Marks(height, ticks, worth)


def _contracts(counters: list[Any]) -> list[list[int]]:
    """The rows of `Perpetuals.counters`, in the order of their markets. They have no tag, but no
    other counter is a list that begins with a list."""
    tables = (item for item in counters if type(item) is list and item and type(item[0]) is list)
    return next(tables, [])


def _epoch_start_ms(counters: list[Any]) -> int | None:
    """The time in `Staking.counters`. They have no tag, but only they are two numbers and bytes."""
    triples = zip(counters, counters[1:], counters[2:], strict=False)
    return next((one[1] for one in triples if list(map(type, one)) == [int, int, bytes]), None)
