"""Limits on inbound connections whose handshake is not finished.

    with limiter.arriving(stream, host):          # while the handshake lasts
        ...
    limiter.check_keys(host)                   # before what is expensive in it

A silent peer keeps a place here until the handshake's deadline. If all are taken, a newcomer
gets that of the oldest at the address which holds most. An honest handshake is over in some round
trips: so whatever one address does, others find their way in, and so do its neighbours there.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

import trio

from outcry.p2p._places import Places
from outcry.p2p.faults import HandshakesExceeded
from outcry.p2p.transport.tcp import ReadAheadStream
from outcry.primitives.rates import RateTable

HANDSHAKES_MAX: Final = 256  # handshakes under way; more: the oldest of the fullest address ends
ARRIVALS_PER_SECOND: Final = 200.0  # of all addresses that want more than their own; more: E513
ARRIVALS_PER_SECOND_OWN: Final = 5.0  # that each address has to itself
KEYS_PER_SECOND: Final = 20.0  # likewise, of those that begin with the keys: 7 ms of work each
KEYS_PER_SECOND_OWN: Final = 1.0
HOSTS_MAX: Final = 4_096  # addresses whose rates are remembered


class Shares:
    """A rate limit for each address, and a shared one for all addresses that want more."""

    def __init__(self, own_per_second: float, all_per_second: float) -> None:
        self._own = RateTable(own_per_second, HOSTS_MAX)
        self._all = RateTable(all_per_second, 1)

    def take(self, host: str) -> None:
        """Count one handshake of a host, or raise `HandshakesExceeded`."""
        now_s = trio.current_time()
        if not (self._own.take(host, now_s) or self._all.take("all", now_s)):
            raise HandshakesExceeded(self._all.per_second, "per second")


class HandshakeLimiter:
    """Bounds the number and rate of inbound handshakes; calls `on_refused` for each refusal."""

    def __init__(self, on_refused: Callable[[HandshakesExceeded], None]) -> None:
        self._on_refused = on_refused
        self._places = Places(HANDSHAKES_MAX)
        self._arrivals = Shares(ARRIVALS_PER_SECOND_OWN, ARRIVALS_PER_SECOND)
        self._keys = Shares(KEYS_PER_SECOND_OWN, KEYS_PER_SECOND)

    @contextmanager
    def arriving(self, stream: ReadAheadStream, host: str) -> Iterator[None]:
        """Hold a place for the body. Errors: `HandshakesExceeded`."""
        self._check(self._arrivals, host)

        def cut() -> None:
            self._on_refused(HandshakesExceeded(HANDSHAKES_MAX, "at once"))
            stream.cut()

        with self._places.hold(host, cut):
            yield

    def check_keys(self, host: str) -> None:
        """Before keys are exchanged and signatures checked. Errors: `HandshakesExceeded`."""
        self._check(self._keys, host)

    def _check(self, shares: Shares, host: str) -> None:
        try:
            shares.take(host)
        except HandshakesExceeded as fault:
            self._on_refused(fault)
            raise
