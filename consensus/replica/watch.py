"""Doppelgaenger protection: a validator stays silent until it knows what its key has signed.

Source: docs/internals/consensus.md, Journal recovery.

What this key has signed before is not known for sure, and another process may still be signing
with it. So nothing is signed until an epoch begins after this process did: in it every slot is
fresh and no lock is held. Meanwhile a signature by this key on something younger than this process
gives the other one away.

If this machine's clock is behind the validators' median, the process is as much younger than it
thinks: nothing is concluded before their links have reported the time. It is assumed that no
earlier process with this key runs on elsewhere for longer than the silence lasts without a single
vote of its own being certified.
"""

from math import inf

from outcry.consensus.block import Block
from outcry.consensus.faults import DoppelgangerSeen
from outcry.consensus.replica.clocks import Clocks

WATCH_MARGIN_MS = 5_000  # what is younger than this process by more than this is not its past;
#                          what links tell of the time is late by as long as they took


class Watch:
    """Detects another process that signs with this validator's key.

    Looks for the own place in what others have made since `started_ms` of this machine's clock,
    which `clocks` compares with theirs.
    """

    def __init__(self, started_ms: int, clocks: Clocks) -> None:
        self._started_ms = started_ms
        self._clocks = clocks

    @property
    def _since_ms(self) -> float:
        """The block time from which on nothing is of this key's past."""
        ahead_ms = self._clocks.ahead_ms()
        return inf if ahead_ms is None else self._started_ms - min(ahead_ms, 0) + WATCH_MARGIN_MS

    def look(self, own: int | None, block: Block, certified_ms: int) -> None:
        """Look at a block on a parent of `certified_ms`: at its author, the voters for its parent,
        and its report links. `own` is the place in its epoch, None outside the set.

        Errors: `DoppelgangerSeen`.
        """
        since = self._since_ms
        proposed = block.author == own and block.time_ms > since
        voted = certified_ms > since and any(v.voter == own for v in block.qc.signatures)
        reported = any(link.author == own and link.time_ms > since for link in block.links)
        if proposed or voted or reported:
            raise DoppelgangerSeen(
                f"another process signs as validator {own} in round {block.round}; "
                f"{DoppelgangerSeen.advice}"
            )

    def ends_with(self, epoch_began_ms: int) -> bool:
        """Whether an epoch that began then is one in which this key has not signed yet."""
        return epoch_began_ms > self._since_ms
