"""The total processor time and memory that untrusted peers may cost a node.

    await budget.spend(peer, STREAM_MS)        # waits if strangers want more than there is
    with budget.hold(peer, scope.cancel, size):    # cancelled if others have more need of it
        ...

Those who want more than their part share what there is equally, by address; a peer that wants
little never waits. Validators have no part in this, and neither have messages that were of use: a
gateway may bring as many orders as it likes.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Final

from outcry.p2p._pace import SharedPace
from outcry.p2p._places import Places
from outcry.p2p.faults import StrangersBusy
from outcry.p2p.peers import Peer

STRANGERS_MS_PER_SECOND: Final = 300.0  # of one core; more wait
HELD_BYTES_MAX: Final = 67_108_864  # of what strangers send or are sent; more: some of it ends
DEBT_S_MAX: Final = 2.0  # an address that would have to wait longer opens no streams (E514)

# What things cost on a machine of 2025; half or twice as much changes little.
STREAM_MS: Final = 2.7  # opened, asked on, answered and closed
MESSAGE_MS: Final = 0.65  # of gossip: its signature, and a look at it
MESSAGE_BYTES_PER_MS: Final = 20_000  # of a message whose parts are checked
ANSWER_BYTES_PER_MS: Final = 200_000  # of an answer that is found, encrypted and sent
READ_MS: Final = 0.01  # from a connection; a frame takes two


class Budget:
    """Accounts for the processor time and memory that peers cost this node."""

    def __init__(self) -> None:
        self._pace = SharedPace(STRANGERS_MS_PER_SECOND)
        self.held = Places(HELD_BYTES_MAX)

    async def spend(self, peer: Peer, milliseconds: float) -> None:
        """Note what `peer` costs, and wait until its address had that much."""
        if not peer.is_trusted:
            await self._pace.spend(peer.host, milliseconds)

    def hold(self, peer: Peer, cut: Callable[[], None], size: int) -> AbstractContextManager[None]:
        """Keep `size` bytes for a peer during the body; see `Places.hold`."""
        return nullcontext() if peer.is_trusted else self.held.hold(peer.host, cut, size)

    def check(self, peer: Peer) -> None:
        """Raise `StrangersBusy` if an untrusted peer's address has too large a backlog."""
        if not peer.is_trusted and self._pace.owed_s(peer.host) > DEBT_S_MAX:
            raise StrangersBusy(DEBT_S_MAX)
