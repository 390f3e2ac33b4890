"""The relayed messages that a node keeps, and the clients that wait for news."""

import secrets
from collections import OrderedDict
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final, NamedTuple
from weakref import WeakValueDictionary

import trio

from outcry.features.crosschain.types.messages import RelayedRefusal
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.runtime.news import News

KEPT_S: Final = 60  # then a request is forgotten, with its refusal
_CURSOR_BITS: Final = 52  # so that a cursor is exact in JavaScript


@dataclass
class RequestedSwap:
    """The `terms` of a request, and what the solver has answered."""

    terms: LockTerms
    refusal: RelayedRefusal | None = None
    is_answered: bool = False


class _Kept(NamedTuple):
    cursor: int
    until_s: float
    swap: RequestedSwap


class SwapMailbox:
    """The `requests` of the last `KEPT_S` by their bytes, and their `swaps` by the lock's id.

    No request displaces another: the relay's rates bound their number. A swap can have several,
    because any node can change the proof of the address, which only the solver checks.
    """

    def __init__(self) -> None:
        self.requests: OrderedDict[bytes, _Kept] = OrderedDict()
        self.swaps: WeakValueDictionary[bytes, RequestedSwap] = WeakValueDictionary()
        self.cursor = secrets.randbits(_CURSOR_BITS)  # so that another node's is out of range
        self._news = News()

    def add(self, lock_id: bytes, terms: LockTerms, wire: bytes) -> None:
        """Keep a new request, and wake its solver."""
        self.cursor += 1
        swap = self.swaps.setdefault(lock_id, RequestedSwap(terms))
        self.requests[wire] = _Kept(self.cursor, trio.current_time() + KEPT_S, swap)
        self._news.announce(terms.solver)

    def answer(self, lock_id: bytes, refusal: RelayedRefusal | None = None) -> None:
        """Note that a lock has opened, has changed, or was refused, and wake both sides."""
        if swap := self.swaps.get(lock_id):
            swap.is_answered, swap.refusal = True, refusal
        self._news.announce(lock_id)

    def forget_old(self) -> None:
        """Forget the requests whose time is over."""
        now_s = trio.current_time()
        while self.requests and next(iter(self.requests.values())).until_s <= now_s:
            self.requests.popitem(last=False)

    def unanswered(self, solver: bytes, after: int, time_ms: int) -> Iterator[tuple[int, bytes]]:
        """The cursor and bytes of a solver's unexpired requests after a cursor, newest first."""
        for wire, (cursor, _, swap) in reversed(self.requests.items()):
            if cursor == after:
                return
            if (
                swap.terms.solver == solver
                and not swap.is_answered
                and swap.terms.expires_ms > time_ms
            ):
                yield cursor, wire

    def news(self, name: bytes) -> trio.Event:
        """The event of a solver's next request, or of a lock's next change."""
        return self._news.of(name)
