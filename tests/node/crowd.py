"""All validators in one process, as far as sealed orders go: each releases its shares at once."""

from collections.abc import Mapping, Sequence
from typing import Any, cast

from outcry.node.keys import NodeKeys
from outcry.node.orders.unsealing.groups import Locked
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.wire import NodeKind


class Ears:
    """A network that only listens."""

    def __init__(self) -> None:
        self.heard: list[tuple[int, bytes]] = []

    def broadcast(self, kind: int, payload: bytes) -> None:
        self.heard.append((kind, payload))


class Crowd(Unsealing):
    """The first of `keys` is this node's own."""

    def __init__(self, keys: Sequence[NodeKeys]) -> None:
        super().__init__(keys[0].signing().public, keys[0].sealing, cast(Any, Ears()))
        self._others = [(item.signing().public, item.sealing) for item in keys[1:]]

    def release(
        self, height: int, epoch: int, sealed: Mapping[bytes, Locked], openers: Mapping[bytes, int]
    ) -> None:
        super().release(height, epoch, sealed, openers)
        for consensus, private in self._others:
            ears = Ears()
            other = Unsealing(consensus, private, cast(Any, ears))
            other.groups = self.groups
            other.release(height, epoch, sealed, openers)
            place = self.groups.place(consensus, epoch)
            if place is None:  # the epoch begins with this block, and is not known yet
                place = self.groups.place(consensus, epoch - 1)
            for kind, payload in ears.heard:
                if kind == NodeKind.SHARES and place is not None:
                    self.on_shares(payload, place)
