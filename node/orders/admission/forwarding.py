"""Hands new envelopes on to the validators: a member of the set pushes them, others gossip."""

from collections.abc import Iterable

import trio

from outcry.node.agreement.members import Members
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.sync.wire import TOPIC_ENVELOPES, NodeKind, pack
from outcry.p2p import Network
from outcry.primitives import codec

PUSH_PAUSE_MS = 4  # envelopes that come within this time after a push leave in one message
REPEATED_ITEMS_MAX = 4_096  # waiting envelopes pushed again to a validator that comes back
PUSH_WAITING_ITEMS_MAX = 20_000  # more: clients are refused with E494


class Forwarder:
    """The queue of envelopes that leave this node; `sent` counts those that have."""

    def __init__(self, mempool: Mempool, network: Network, members: Members) -> None:
        self._mempool = mempool
        self._network = network
        self._members = members
        self._waiting: list[bytes] = []
        self._wake = trio.Event()
        self.sent = 0

    @property
    def is_full(self) -> bool:
        return len(self._waiting) >= PUSH_WAITING_ITEMS_MAX

    def add(self, wires: Iterable[bytes]) -> None:
        """Have these sent at once, or after the pause."""
        self._waiting += wires
        if self._waiting:
            self._wake.set()

    async def run(self) -> None:
        """Send what is added, in packs, until cancelled."""
        while True:
            await self._wake.wait()
            self._wake = trio.Event()
            wires, self._waiting = self._waiting, []
            for group in pack(wires):
                self.sent += len(group)
                message = codec.encode(group)
                if self._members.is_member:
                    self._network.broadcast(NodeKind.ENVELOPES, message)
                else:
                    await self._network.publish(TOPIC_ENVELOPES, message)
            await trio.sleep(PUSH_PAUSE_MS / 1_000)

    def repeat(self, validator: int) -> None:
        """Push what waits to be executed to a validator whose link came up: it may have missed
        it, and after a restart of this node nobody else may have it."""
        for group in pack(self._mempool.waiting(REPEATED_ITEMS_MAX)):
            self._network.send(validator, NodeKind.ENVELOPES, codec.encode(group))

    def repeat_to_all(self) -> None:
        """Hand on once more what waits to be executed: what was on its way to the others when
        this node left the set may be lost."""
        self.add(self._mempool.waiting(REPEATED_ITEMS_MAX))
