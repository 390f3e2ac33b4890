"""Follows one lock through nodes that may lie, lag or fail."""

import time
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from outcry.client.faults import NodeMisbehaved
from outcry.features.crosschain.client.answers import SeenLock, seen_lock
from outcry.features.crosschain.client.faults import SwapClockAhead
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.types import queries
from outcry.features.crosschain.types.locks import COUNTER, SwapLock
from outcry.features.crosschain.types.terms import LockTerms

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer

PROOF_REUSED_MS: Final = 10_000  # while the lock is unchanged, and for an eighth of a turn at most
STATE_AGE_MS_MAX: Final = 30_000  # older: all nodes are asked. At rest, blocks are 20 s apart
CLOCK_AHEAD_MS_MAX: Final = 90_000  # of block time; with more, a payment would seem late: E074
REMEMBERED_MS_MIN: Final = 3_000_000  # after its terms expire; until then each lock has a proof


class LockWatch:
    """The newest state of a lock that validators have signed, as `seen`.

    It `is_gone` if a signed state lacks it after its terms have expired. Then `seen` is its end as
    most nodes' indexes have it, if any.
    """

    def __init__(self, client: "Viewer", terms: LockTerms) -> None:
        self._client, self._viewer, self._terms = client, CrosschainViewer(client), terms
        self._id = terms.lock_id(client.network)
        self._ahead_ms = 0  # of signed block times, against the machine's clock
        self._announced: SeenLock | None = None
        self.seen: SeenLock | None = None
        self.is_gone = False

    @property
    def now_ms(self) -> int:
        """The present block time, as far as it is known without a node."""
        return machine_ms() + self._ahead_ms

    async def refresh(self) -> None:
        """Read the lock again. Errors: `ClientFault`."""
        told, known = self._announced or await self._viewer.lock(self._id), self.seen
        self._announced = None
        if told and known and told.lock == known.lock:
            age_ms = max(told.time_ms, self.now_ms) - known.time_ms
            if age_ms < min(PROOF_REUSED_MS, self._terms.turn_ms // 8) and told.turn == known.turn:
                return
        proven = told and await self._prove(told)
        if proven is None:
            await self._check_gone()
        elif known is None or self.is_gone or proven.height > known.height:
            self.seen, self.is_gone = proven, False
            self._ahead_ms = max(0, proven.time_ms - machine_ms())

    async def wait(self, timeout_s: float) -> None:
        """Wait until a node announces a change, or for `timeout_s`."""
        known = self.seen.lock if self.seen else None
        self._announced = await self._viewer.wait_for_change(self._id, known, timeout_s=timeout_s)

    async def _prove(self, told: SeenLock) -> SeenLock | None:
        now_ms = self.now_ms  # the bounds keep a false time from spoiling the query to other nodes
        since_ms = min(max(told.time_ms, now_ms - STATE_AGE_MS_MAX), 2 * now_ms)
        revision = told.lock.revision
        return await self._viewer.proven_lock(self._id, since_ms=since_ms, revision=revision)

    async def _check_gone(self) -> None:
        client, expires_ms = self._client, self._terms.expires_ms
        path, _ = queries.LOCK.request({"lock": f"0x{self._id.hex()}"})
        answers = (await client._nodes.get_each(path, queries.LOCK.response)).values()
        if max([self.now_ms, *(one.clock.time_ms for one in answers)]) < expires_ms:
            return
        absent_ms = await self._viewer.proven_absence(self._id, since_ms=expires_ms)
        if absent_ms is None:
            if self.seen is None and self.now_ms > expires_ms + 2 * STATE_AGE_MS_MAX:
                raise NodeMisbehaved(client.endpoints[0], "no proof of a lock, nor of its absence")
            return
        self.is_gone = True
        if absent_ms > expires_ms + REMEMBERED_MS_MIN:
            found = [(one.lock.record, one.clock) for one in answers if one.lock]
            told = (seen_lock(*one, client.network) for one in found)
            ended = [one for one in told if one and self._is_end(one.lock)]
            locks = [one.lock for one in ended]
            self.seen = max(ended, key=lambda one: locks.count(one.lock), default=None)

    def _is_end(self, lock: SwapLock) -> bool:
        """Whether this can be the lock's end: it was returned, or has its taker's share."""
        if lock.id != self._id or lock.status == "open":
            return False
        if lock.share is None:
            return lock.status == "returned"
        with suppress(ValueError):
            taker = lock.point("payer" if lock.status == "taken" else "owner")
            return lock.terms.curve.point(lock.share) == taker
        return False


def machine_ms() -> int:
    """The time of this machine's clock."""
    return time.time_ns() // 1_000_000


def check_clock(time_ms: int) -> None:
    """Check the machine's clock against the present block time. Errors: `SwapClockAhead`."""
    if (ahead_ms := machine_ms() - time_ms) > CLOCK_AHEAD_MS_MAX:
        raise SwapClockAhead(f"your clock is {ahead_ms // 1_000} s ahead of the node's blocks")


async def has_passed(client: "Viewer", time_ms: int) -> bool:
    """Whether the machine's clock or a signed state confirms that a time has come."""
    if machine_ms() >= time_ms:
        return True
    try:
        counter = await client.proven_counter(COUNTER)
    except ValueError as error:
        raise NodeMisbehaved(client.endpoints[0], f"a false proof ({error})") from None
    return counter is not None and counter[2] >= time_ms
