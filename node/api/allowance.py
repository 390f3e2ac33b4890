"""Rate limits for clients, per second: by address, or by owner after a sign-in.

They cover requests, envelopes, chat messages, proofs and entries of the shielded pool.

    allowance = Allowance(2_000, 5_000, 500)
    stand = allowance.spend_request(client)     # raises TooManyRequests

Windows are fixed seconds, counted in a table of bounded size: when it is full, the windows that
ended are dropped, and if none has, newcomers share one entry.
"""

import ipaddress
import math
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, Self

import trio

from outcry.answers.sign_in import SCOPE_HEADER
from outcry.node.faults import TooManyRequests

CLIENTS_ITEMS_MAX: Final = 20_000  # further clients share one entry until windows end
PROOFS_PER_SECOND_MAX: Final = 100  # that one client has checked and carried; more: E429
ENTRIES_PER_SECOND_MAX: Final = 200_000  # of the pool's log that one client reads; more: E429
BYTES_PER_REQUEST: Final = 1_024  # of the blocks in a proof of events, which count as requests
DEPTH_MS_PER_SECOND_MAX: Final = 200  # of processor time for one client's books; then it waits
OWNERS_DEPTH_MS_PER_SECOND_MAX: Final = 400  # the same for all owners at one address together
GRAPHQL_MS_PER_SECOND_MAX: Final = 200  # of the GraphQL worker for one client, on average
OWNERS_GRAPHQL_MS_PER_SECOND_MAX: Final = 400  # the same for all owners at one address together
GRAPHQL_DEBT_S_MAX: Final = 15.0  # a client may use the share of so many seconds ahead; more: E429
WINDOW_S: Final = 1.0
_KEYS_ITEMS_MAX: Final = 4_096  # addresses whose key is at hand; that of others is computed
_V6_PREFIX_BITS: Final = 64  # what one IPv6 customer usually has
_SHARED: Final = ("all", "shared")
_BY_OWNER: Final = (SCOPE_HEADER.encode(), b"owner")


class SignedIn(str):
    """The address of a client whose rates count for `owner`, for as long as it `is_valid`.

    To all but the rate limiter it is just the address. So however many owners sign in from there,
    they get no more of the node's memory, sockets and turns.
    """

    owner: str
    is_valid: Callable[[], bool]

    def __new__(cls, address: str, owner: str, is_valid: Callable[[], bool]) -> Self:
        client = super().__new__(cls, address)
        client.owner, client.is_valid = owner, is_valid
        return client


def _payer(client: str) -> str:
    """The owner or address whose limits a client spends now."""
    return client.owner if isinstance(client, SignedIn) and client.is_valid() else client


@dataclass(frozen=True, slots=True)
class Standing:
    """A client's rate limit in the current window; `reset_s` is when the next one begins."""

    limit: int
    remaining: int
    reset_s: int
    is_by_owner: bool = False

    def headers(self) -> list[tuple[bytes, bytes]]:
        return [
            (b"x-ratelimit-limit", b"%d" % self.limit),
            (b"x-ratelimit-remaining", b"%d" % self.remaining),
            (b"x-ratelimit-reset", b"%d" % self.reset_s),
            *([_BY_OWNER] if self.is_by_owner else ()),
        ]


@dataclass(frozen=True)
class AllowanceStatistics:
    """The rate limits of clients.

    clients              clients whose requests are counted
    refused_requests     requests above the rate limit, since start
    refused_envelopes    envelopes above the rate limit, since start
    refused_messages     chat messages above the rate limit, since start
    refused_proofs       private payments above the rate limit, since start
    refused_entries      entries of the pool's log above the rate limit, since start
    """

    clients: int
    refused_requests: int
    refused_envelopes: int
    refused_messages: int
    refused_proofs: int
    refused_entries: int


class _Window:
    """What was spent in a second, and when that ends."""

    __slots__ = ("count", "ends")

    def __init__(self, ends: float) -> None:
        self.count = 0
        self.ends = ends


class _Windows:
    """The present second of each client, for each thing that is counted: a dict of bounded size."""

    def __init__(self, clock: Callable[[], float], items_max: int) -> None:
        self._clock = clock
        self._items_max = items_max
        self._held: dict[tuple[str, str], _Window] = {}
        self._forgot = -math.inf

    def __len__(self) -> int:
        return len(self._held)

    def now(self, what: str, client: str) -> _Window:
        """The window in which `client` spends some of `what` at this moment."""
        key, now = (what, client), self._clock()
        window = self._held.get(key)
        if window is None and len(self._held) >= self._items_max:
            self._forget(now)
            if len(self._held) >= self._items_max:  # this entry is the only one above the bound
                key = _SHARED
                window = self._held.get(key)
        if window is None or window.ends <= now:
            window = self._held[key] = _Window(now + WINDOW_S)
        return window

    def _forget(self, now: float) -> None:
        """Drop the windows that ended, at most once per window: it costs a look at each."""
        if now - self._forgot >= WINDOW_S:
            self._forgot = now
            self._held = {key: held for key, held in self._held.items() if held.ends > now}


@dataclass(frozen=True, slots=True)
class _ProcessorShare:
    """The milliseconds a second for one kind of work: of a payer, and of an address's owners."""

    windows: _Windows
    payer_ms: int
    owners_ms: int

    def of(self, client: str) -> list[tuple[_Window, int]]:
        """The windows that count a client's processor time, each with its milliseconds."""
        payer = _payer(client)
        own = self.windows.now("time", payer), self.payer_ms
        if payer == client:
            return [own]
        return [own, (self.windows.now("owners' time", client), self.owners_ms)]


class Allowance:
    """The rate limiter: counts what each client has spent in the current second."""

    def __init__(
        self,
        requests_per_second: int,
        envelopes_per_second: int,
        messages_per_second: int,
        *,
        clock: Callable[[], float] = time.monotonic,
        clients_max: int = CLIENTS_ITEMS_MAX,
    ) -> None:
        self._clock = clock
        self._windows = _Windows(clock, clients_max)
        self._depth = _ProcessorShare(
            self._windows, DEPTH_MS_PER_SECOND_MAX, OWNERS_DEPTH_MS_PER_SECOND_MAX
        )
        debts = _Windows(clock, clients_max)  # each lasts until its time is paid off
        self._graphql = _ProcessorShare(
            debts, GRAPHQL_MS_PER_SECOND_MAX, OWNERS_GRAPHQL_MS_PER_SECOND_MAX
        )
        self._most = {
            "requests": requests_per_second,
            "envelopes": envelopes_per_second,
            "messages": messages_per_second,
            "proofs": PROOFS_PER_SECOND_MAX,
            "entries": ENTRIES_PER_SECOND_MAX,
        }
        self._refused = dict.fromkeys(self._most, 0)

    def spend_request(self, client: str) -> tuple[bool, Standing]:
        """Count a request of `client`: whether it is within the allowance, where it stands."""
        payer = _payer(client)
        window = self._windows.now("requests", payer)
        window.count += 1
        allowed = window.count <= self._most["requests"]
        if not allowed:
            self._refused["requests"] += 1
        return allowed, self._standing("requests", window, is_by_owner=payer != client)

    def admit_graphql(self, client: str) -> None:
        """Refuse a client that owes too much processor time. Errors: `TooManyRequests`."""
        paid_s = max(debt.ends for debt, _ in self._graphql.of(client)) - WINDOW_S
        if (wait_s := math.ceil(paid_s - self._clock() - GRAPHQL_DEBT_S_MAX)) > 0:
            self._refused["requests"] += 1
            raise TooManyRequests(
                f"your GraphQL queries have used up their processor time; wait {wait_s} s, or use "
                "the other routes"
            )

    def charge_graphql(self, client: str, processor_ms: int) -> None:
        """Count time that the GraphQL worker has spent: as requests, and as a debt."""
        self._windows.now("requests", _payer(client)).count += processor_ms
        for debt, ms_per_second in self._graphql.of(client):
            debt.ends += processor_ms / ms_per_second

    def spend_bytes(self, client: str, size: int) -> None:
        """Count a large answer as further requests. The last one of a second may exceed the limit.

        Errors: `TooManyRequests` if an earlier one has exceeded it.
        """
        window = self._windows.now("requests", _payer(client))
        if window.count > self._most["requests"]:
            self._refused["requests"] += 1
            raise refused(self._standing("requests", window), "requests")
        window.count += size // BYTES_PER_REQUEST

    def spend_envelopes(self, client: str, count: int) -> None:
        """Count `count` envelopes of `client`.

        Errors: `TooManyRequests`; then none of them was taken.
        """
        self._spend("envelopes", client, count)

    def spend_messages(self, client: str, count: int) -> None:
        """Count `count` chat messages of `client`.

        Errors: `TooManyRequests`; then none of them was taken.
        """
        self._spend("messages", client, count)

    def spend_proof(self, client: str) -> None:
        """Count a proof that `client` wants carried. Errors: `TooManyRequests`."""
        self._spend("proofs", client, 1)

    def spend_entries(self, client: str, count: int) -> None:
        """Count `count` entries of the pool's log that `client` reads.

        Errors: `TooManyRequests`; then it gets none of them.
        """
        self._spend("entries", client, count)

    @asynccontextmanager
    async def computing_depth(self, client: str) -> AsyncIterator[None]:
        """Wait until `client` has processor time left for books and pools, and count the body's.

        A pool's levels can cost as much as hundreds of other requests. The body must not wait.
        """
        while True:
            windows = self._depth.of(client)
            ends = [one.ends for one, most_ms in windows if one.count >= most_ms * 1_000_000]
            if not ends:
                break
            await trio.sleep(max(0.0, max(ends) - self._clock()))
        began_ns = time.thread_time_ns()
        try:
            yield
        finally:
            spent_ns = time.thread_time_ns() - began_ns
            for window, _ in windows:
                window.count += spent_ns

    def _spend(self, what: str, client: str, count: int) -> None:
        window = self._windows.now(what, _payer(client))
        if window.count + count > self._most[what]:
            self._refused[what] += count
            raise refused(self._standing(what, window), what)
        window.count += count

    def statistics(self) -> AllowanceStatistics:
        refused = {f"refused_{what}": count for what, count in self._refused.items()}
        return AllowanceStatistics(len(self._windows), **refused)

    def _standing(self, what: str, window: _Window, *, is_by_owner: bool = False) -> Standing:
        most = self._most[what]
        reset_s = math.ceil(max(0.0, window.ends - self._clock()))
        return Standing(most, max(0, most - window.count), reset_s, is_by_owner)


def refused(standing: Standing, what: str) -> TooManyRequests:
    """The fault for a client that spent its allowance."""
    return TooManyRequests(
        f"at most {standing.limit} {what} per second; wait {max(1, standing.reset_s)} s, then go on"
    )


@lru_cache(_KEYS_ITEMS_MAX)
def client_key(host: str) -> str:
    """What counts as one client: an IPv4 address, or the /64 of an IPv6 address."""
    try:
        address = ipaddress.ip_address(host.partition("%")[0])
    except ValueError:
        return host[:64]
    if isinstance(address, ipaddress.IPv6Address):
        if address.ipv4_mapped is not None:
            return str(address.ipv4_mapped)
        return str(ipaddress.ip_network((address, _V6_PREFIX_BITS), strict=False))
    return str(address)
