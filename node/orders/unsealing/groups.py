"""The groups to which envelopes are sealed: the validators of the last epochs.

groups.install(validator_set)              # whenever an epoch begins
group = groups.opening(envelope, epoch)    # who can open it in a block of `epoch`
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Protocol

from outcry.consensus import ValidatorSet
from outcry.exchange.types.network import group_of
from outcry.primitives.sealing import BadSeal, Group, Sealed, check_shape

GROUPS_ITEMS_MAX = 16  # epochs by which agreement may be ahead of execution; older ones are dropped


class Locked(Protocol):
    """A ciphertext that is sealed to the validators of `epoch`, bound to `context`."""

    @property
    def epoch(self) -> int: ...
    @property
    def context(self) -> bytes: ...
    @property
    def sealed(self) -> Sealed: ...


@dataclass(frozen=True, slots=True)
class _Deciding:
    """Who decides in an epoch, and `since` which one; `places` are theirs by consensus key."""

    since: int
    group: Group
    places: Mapping[bytes, int]


class Groups:
    """The groups that are known, by epoch. Threads look at them while an epoch begins."""

    def __init__(self, sets: Iterable[ValidatorSet] = ()) -> None:
        self._known: dict[int, _Deciding] = {}
        self.newest = 0
        """The last epoch whose validators are known; 0 where nobody seals."""
        self.install(*sets)

    def install(self, *sets: ValidatorSet) -> None:
        """Remember the sets of epochs, in ascending order; those that are known stay."""
        for found in sets:
            if found.epoch not in self._known:
                places = {item.consensus: item.place for item in found.members}
                self._known[found.epoch] = _Deciding(found.since, group_of(found), places)
                self.newest = found.epoch
        while len(self._known) > GROUPS_ITEMS_MAX:
            del self._known[min(self._known)]

    def place(self, consensus: bytes, epoch: int) -> int | None:
        """Where the validator with this consensus key was in an epoch; None outside."""
        known = self._known.get(epoch)
        return None if known is None else known.places.get(consensus)

    def of(self, epoch: int) -> Group:
        """The validators of an epoch. Errors: `BadSeal` for one that is not known here."""
        known = self._known.get(epoch)
        if known is None:
            raise BadSeal(epoch)
        return known.group

    def deciding(self, sealed_to: int, epoch: int) -> Group | None:
        """Who opens what takes its place in `epoch`, and was sealed to the set of another: those
        who decide in this epoch, or did in the one before. None if it was sealed to neither.

        Where nothing was agreed on the set stays, and what was sealed to it in an older epoch, too.
        """
        for deciding in (epoch, epoch - 1):
            known = self._known.get(deciding)
            if known is not None and known.since <= sealed_to <= deciding:
                return known.group
        return None

    def opening(self, locked: Locked, epoch: int) -> Group:
        """Who opens this in `epoch`. Errors: `BadSeal`; such an envelope is void."""
        if (group := self.deciding(locked.epoch, epoch)) is None:
            raise BadSeal(epoch)
        check_shape(locked.sealed, group)
        return group

    def openable(
        self, items: Iterable[tuple[bytes, Locked]], epoch: int
    ) -> Iterator[tuple[bytes, Locked, Group]]:
        """Those of `items` by name that can be opened in `epoch`, and by whom."""
        for name, locked in items:
            try:
                group = self.opening(locked, epoch)
            except BadSeal:
                continue
            yield name, locked, group
