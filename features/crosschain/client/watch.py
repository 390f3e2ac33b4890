"""Follows one lock through nodes that may lie, lag or fail."""

import time
from typing import TYPE_CHECKING, Final

from outcry.client.faults import NodeMisbehaved
from outcry.features.crosschain.client.answers import SeenLock, seen_lock
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.types import queries
from outcry.features.crosschain.types.locks import COUNTER
from outcry.features.crosschain.types.terms import LockTerms

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer

PROOF_REUSED_MS: Final = 10_000  # while the lock is unchanged, and for an eighth of a turn at most
STATE_AGE_MS_MAX: Final = 30_000  # older: all nodes are asked. At rest, blocks are 20 s apart
MAJORITY_AWAITED_MS: Final = 120_000  # then the nodes that answer decide that there is no lock
REMEMBERED_MS_MIN: Final = 3_000_000  # after its terms expire; until then each lock has a proof


class LockWatch:
    """The newest state of a lock that validators have signed, as `seen`.

    Nothing proves that there is no lock. So it `is_gone` if no node proves it, and most say that
    it has expired or is forgotten. Then `seen` is what their indexes have, if anything.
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

    async def refresh(self, *, was_opened: bool) -> None:
        """Read the lock again. Errors: `ClientFault`."""
        told, known = self._announced or await self._viewer.lock(self._id), self.seen
        self._announced = None
        if told and known and told.lock == known.lock:
            age_ms = max(told.time_ms, self.now_ms) - known.time_ms
            if age_ms < min(PROOF_REUSED_MS, self._terms.turn_ms // 8) and told.turn == known.turn:
                return
        proven = told and await self._prove(told)
        if proven is None:
            await self._check_gone(was_opened or known is not None)
        elif known is None or self.is_gone or proven.height >= known.height:
            self.seen, self.is_gone = proven, False
            self._ahead_ms = max(self._ahead_ms, proven.time_ms - machine_ms())

    async def wait(self, timeout_s: float) -> None:
        """Wait until a node announces a change, or for `timeout_s`."""
        known = self.seen.lock if self.seen else None
        self._announced = await self._viewer.wait_for_change(self._id, known, timeout_s=timeout_s)

    async def _prove(self, told: SeenLock) -> SeenLock | None:
        now_ms = self.now_ms  # the bounds keep a false time from spoiling the query to other nodes
        since_ms = min(max(told.time_ms, now_ms - STATE_AGE_MS_MAX), 2 * now_ms)
        revision = told.lock.revision
        return await self._viewer.proven_lock(self._id, since_ms=since_ms, revision=revision)

    async def _check_gone(self, was_opened: bool) -> None:
        client, expires_ms = self._client, self._terms.expires_ms
        forgotten_ms = max(expires_ms, self.seen.time_ms if self.seen else 0) + REMEMBERED_MS_MIN
        absent_ms = forgotten_ms if was_opened else expires_ms
        path, _ = queries.LOCK.request({"lock": f"0x{self._id.hex()}"})
        answers = (await client._nodes.get_each(path, queries.LOCK.response)).values()
        absent = [one for one in answers if not one.lock and one.clock.time_ms >= absent_ms]
        told = [seen_lock(it.lock.record, it.clock, client.network) for it in answers if it.lock]
        ended = [one for one in told if one and 0 < one.lock.kept_until_ms <= one.time_ms]
        if ended and not await has_passed(client, forgotten_ms):
            ended = []
        is_overdue = self.now_ms > absent_ms + MAJORITY_AWAITED_MS
        voters = len(answers if is_overdue else client.endpoints)
        if 2 * len([*absent, *ended]) > voters and await has_passed(client, absent_ms):
            locks = [one.lock for one in ended]
            self.seen = max(ended, key=lambda one: locks.count(one.lock), default=None)
            self.is_gone = True


def machine_ms() -> int:
    """The time of this machine's clock."""
    return time.time_ns() // 1_000_000


async def has_passed(client: "Viewer", time_ms: int) -> bool:
    """Whether the machine's clock or a signed state confirms a node's word that a time has come.

    Before a network's first lock, no state has a time, and that word has to do.
    """
    if machine_ms() >= time_ms:
        return True
    try:
        counter = await client.proven_counter(COUNTER)
    except ValueError as error:
        raise NodeMisbehaved(client.endpoints[0], f"a false proof ({error})") from None
    return counter is None or counter[-1] >= time_ms
