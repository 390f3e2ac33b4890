"""What is sealed in one final batch, and the shares that have come for it; without I/O.

batch = SealedBatch(epoch, sealed, openers, counts)
batch.resolve(groups)             # finds who opens each item
batch.take(place, shares)         # for each validator's message, until `batch.is_open`
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

import msgspec

from outcry.node.orders.unsealing.groups import Groups, Locked
from outcry.node.sync.wire import SharesGiven
from outcry.primitives import codec
from outcry.primitives.sealing import (
    SHARE_BYTES,
    Group,
    Opening,
    Sealed,
    check_shares,
    open_many,
    verify_openings,
)


class SealedItem(msgspec.Struct, gc=False):
    """An envelope or a seed that waits to be opened, see `Locked`: a context takes time to compute.

    position     where messages have its shares
    owed         who has said that it will help, as a bit mask by place
    group        who can open it; None while that is not known here, and for ever if it is void
    own          this node's shares
    shares       those of all, checked, by place; they have `share_bytes` together
    """

    epoch: int
    context: bytes
    sealed: Sealed
    position: int
    owed: int
    group: Group | None = None
    own: bytes = b""
    shares: dict[int, bytes] = msgspec.field(default_factory=dict)
    share_bytes: int = 0
    opening: Opening | None = None


class SealedBatch:
    """The sealed `items` of a batch of `epoch`, by name and in order.

    `counts` gets those that are "opened", "fetched" and "void", and the "wrong" shares.

    early       messages that came before it was known who can open all of it, by place
    proofs      of a peer that has executed it, by name; not checked yet
    requests    how often validators were asked to repeat their shares before its turn
    is_fetched  whether it was opened with the help of a peer, which does not say who was silent
    """

    def __init__(
        self,
        epoch: int,
        sealed: Mapping[bytes, Locked],
        openers: Mapping[bytes, int],
        counts: Counter[str],
    ) -> None:
        self.epoch = epoch
        self.items = {
            name: SealedItem(item.epoch, item.context, item.sealed, position, openers.get(name, 0))
            for position, (name, item) in enumerate(sealed.items())
        }
        self.early: dict[int, list[bytes]] = {}
        self.proofs: Mapping[bytes, bytes] = {}
        self.requests = 0
        self.is_fetched = False
        self._counts = counts
        self._unresolved = dict(self.items)
        self._unopened: dict[int, tuple[Group, dict[bytes, SealedItem]]] = {}  # by group's epoch

    @property
    def is_resolved(self) -> bool:
        """Whether it is known who opens each item."""
        return not self._unresolved

    @property
    def is_open(self) -> bool:
        """Whether nothing is left to wait for."""
        return not any(items for _, items in self._unopened.values())

    def resolve(self, groups: Groups) -> list[tuple[bytes, SealedItem, Group]]:
        """Find out who opens what, as far as `groups` know; return the items that are new."""
        found = []
        for name, _, group in list(groups.openable(self._unresolved.items(), self.epoch)):
            item = self._unresolved.pop(name)
            item.group = group
            self._unopened.setdefault(group.epoch, (group, {}))[1][name] = item
            found.append((name, item, group))
        return found

    def take(self, place: int, shares: Sequence[bytes]) -> None:
        """Check a validator's shares, and open what has enough of them."""
        for group, unopened in self._unopened.values():
            enough_bytes, complete = SHARE_BYTES * group.allocation.threshold, {}
            for name, item in unopened.items():
                held = shares[item.position] if item.position < len(shares) else b""
                if not held or place in item.shares:
                    continue
                if not check_shares(item.sealed, item.context, group, place, held):
                    self._counts["wrong"] += 1
                    continue
                item.shares[place] = held
                item.share_bytes += len(held)
                if item.share_bytes >= enough_bytes:
                    complete[name] = item
            if items := list(complete.values()):
                openings = open_many(items, group, [item.shares for item in items])
                self._counts["opened"] += self._open(unopened, complete, openings)

    def believe(self, proofs: Mapping[bytes, bytes]) -> None:
        """Take what others have opened, as far as their proofs show it."""
        for group, unopened in self._unopened.values():
            if names := [name for name in proofs if name in unopened]:
                items, given = [unopened[name] for name in names], [proofs[name] for name in names]
                count = self._open(unopened, names, verify_openings(items, group, given))
                self._counts["fetched"] += count
                self.is_fetched |= count > 0

    def _open(
        self,
        unopened: dict[bytes, SealedItem],
        names: Iterable[bytes],
        openings: Iterable[Opening | None],
    ) -> int:
        """Give these items their openings, if they have any; return how many have."""
        before = len(unopened)
        for name, opening in zip(names, openings, strict=True):
            if opening is not None:
                unopened.pop(name).opening = opening
                if opening.plain is None:
                    self._counts["void"] += 1
        return before - len(unopened)

    def openings(self) -> dict[bytes, Opening]:
        """Those that are known, by name."""
        return {name: item.opening for name, item in self.items.items() if item.opening}

    def shares(self) -> bytes:
        """Those that are known, as `AllShares`: at most what opens everything."""
        held = [item.shares for item in self.items.values()]
        places = sorted(set().union(*held))
        return codec.encode(
            [SharesGiven(place, [item.get(place, b"") for item in held]) for place in places]
        )
