"""A node in a resting network: it tells the time, and wakes the network if a client needs blocks.

Source: docs/internals/consensus.md, Rest.
"""

import random
from collections.abc import Callable
from typing import Final

import structlog
import trio

from outcry.consensus import BlocksWanted
from outcry.consensus.timing import REST_MS_MAX
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.agreement.members import Members
from outcry.node.sync.wire import PROTOCOL_WAKE
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

LAG_MS: Final = 1_500  # block time is up to so far behind the clock while empty blocks come
WAKE_PAUSE_MS: Final = 1_000  # between two requests of this node; more wishes count as one
WAKE_DEADLINE_MS: Final = 2_000  # then the next wish goes to another validator
MISSING_MS: Final = 600_000  # an envelope's usual lifetime has passed by then, in empty blocks
MISSING_ITEMS_MAX: Final = 1_024  # further ones are waited for even if they turn up
WAKES_PER_SECOND: Final = 2.0  # requests of one peer; more are refused


def block_time_now(time_ms: int, due_ms: int, now_ms: int) -> int:
    """The time that the newest block would have if the network did not rest.

    `time_ms` is its real one. If blocks are overdue, this time stands still, too.
    """
    return max(time_ms, min(now_ms - LAG_MS, due_ms, time_ms + REST_MS_MAX))


def is_rest(time_ms: int, due_ms: int, now_ms: int) -> bool:
    """Whether the newest block, of `time_ms`, is older than usual although no other is due."""
    return time_ms < now_ms - LAG_MS <= min(due_ms, time_ms + REST_MS_MAX)


class Waker:
    """Passes wishes for blocks to this node's replica, and to a validator in case it is silent."""

    def __init__(
        self, network: PeerNetwork, members: Members, post: Callable[[BlocksWanted], None]
    ) -> None:
        self._network = network
        self._members = members
        self._post = post
        self._wanted = trio.Event()
        self._missing_until_s: dict[bytes, float] = {}

    def want_blocks(self) -> None:
        """Have the next blocks made, even if they are empty."""
        self._wanted.set()

    def envelope_missing(self, name: bytes) -> None:
        """Want blocks until an envelope has expired that a client asks for in vain.

        Its lifetime counts blocks: in a rest, a node that holds it back could bring it hours later.
        """
        key = name if len(self._missing_until_s) < MISSING_ITEMS_MAX else b""
        self._missing_until_s[key] = trio.current_time() + MISSING_MS / 1_000
        self.want_blocks()

    def envelope_found(self, name: bytes) -> None:
        """Stop waiting for an envelope to expire."""
        self._missing_until_s.pop(name, None)

    async def run(self) -> None:
        """Serve other nodes and pass wishes on, until cancelled."""
        self._network.serve(
            PROTOCOL_WAKE,
            self._serve,
            request_bytes_max=1,
            response_bytes_max=1,
            per_second=WAKES_PER_SECOND,
        )
        while True:
            await self._wanted.wait()
            self._wanted = trio.Event()
            self._post(BlocksWanted())
            connected = {peer.peer_id for peer in self._network.peers() if peer.connected}
            if others := [peer for peer in self._members.peers() if peer in connected]:
                await self._ask(random.choice(others))
            await trio.sleep(WAKE_PAUSE_MS / 1_000)
            now_s, missing = trio.current_time(), self._missing_until_s.items()
            self._missing_until_s = {name: until_s for name, until_s in missing if until_s > now_s}
            if self._missing_until_s:
                self.want_blocks()

    async def _serve(self, _peer: str, _request: bytes) -> bytes:
        """Take the wish of any node. It can keep the network at its idle pace, and no more."""
        self._post(BlocksWanted())
        return b""

    async def _ask(self, peer: str) -> None:
        try:
            await self._network.request(
                peer, PROTOCOL_WAKE, b"", deadline_ms=WAKE_DEADLINE_MS, response_bytes_max=1
            )
        except RemoteFault as fault:
            log.debug("wake_refused", peer=peer, code=fault.code)
