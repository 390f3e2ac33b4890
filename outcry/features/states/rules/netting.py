"""Puts slots into blocks within the contract's limits, and nets the fills of each order."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from outcry.features.states.types.blocks import EXTRAS_MAX, AuthorizedSlot
from outcry.features.states.types.slots import WORD, Slot

_UNITS_MAX: Final = (1 << WORD["got"]) - 1  # of one slot; beyond it, an order gets another


@dataclass(eq=False)
class BlockDraft:
    """The slots of a block, and the time at which it got its first."""

    number: int
    time_s: int = 0
    slots: list[AuthorizedSlot] = field(default_factory=list)


class Netting:
    """The `draft` that takes slots, at most `slots_max`. The caller keeps `time_s` current."""

    def __init__(self, number: int, slots_max: int, time_s: int) -> None:
        self.draft, self.slots_max, self.time_s = BlockDraft(number), slots_max, time_s
        self._extras = 0
        self._places: dict[Slot, int] = {}
        self._changed: dict[BlockDraft, set[int]] = {}

    @property
    def block_time_s(self) -> int:
        """The time of the block that the next slot goes to, at the earliest."""
        return self.draft.time_s if self.draft.slots else self.time_s

    @property
    def netted(self) -> list[int]:
        """The places of the draft's slots that further fills are added to."""
        return sorted(self._places.values())

    def restore(self, draft: BlockDraft, netted: Sequence[int] = ()) -> None:
        """Go on with another draft."""
        self.draft, self._extras = draft, sum(one.slot.has_extra for one in draft.slots)
        self._places = {draft.slots[at].slot._replace(sold=0, got=0): at for at in netted}

    def append(self, *slots: AuthorizedSlot) -> None:
        """Add slots that stand side by side in one block."""
        self._make_room(slots)
        self.draft.time_s = self.block_time_s
        for one in slots:
            self._changed.setdefault(self.draft, set()).add(len(self.draft.slots))
            self.draft.slots.append(one)
            self._extras += one.slot.has_extra

    def net(self, fills: Sequence[AuthorizedSlot]) -> None:
        """Add fills and credits to one block, each to the first slot of its kind there."""
        sums: dict[Slot, AuthorizedSlot] = {}
        for one in fills:
            kind = one.slot._replace(sold=0, got=0)
            sums[kind] = _sum(sums[kind], one) if kind in sums else one
        self._make_room([one for kind, one in sums.items() if self._place(kind, one) is None])
        for kind, one in sums.items():
            if (place := self._place(kind, one)) is None:
                self.append(one)
                self._places[kind] = len(self.draft.slots) - 1
            else:
                self.draft.slots[place] = _sum(self.draft.slots[place], one)
                self._changed.setdefault(self.draft, set()).add(place)

    def separate(self, account: int) -> None:
        """Let nothing further change the slots that an account has so far."""
        self._places = {kind: at for kind, at in self._places.items() if kind.account != account}

    def cut(self) -> None:
        """Begin the next block, unless this one is empty."""
        if self.draft.slots:
            self.restore(BlockDraft(self.draft.number + 1))
            self._changed[self.draft] = set()

    def drain(self) -> dict[BlockDraft, set[int]]:
        """The drafts that are new or changed since the last call, with the changed places."""
        changed, self._changed = self._changed, {}
        return changed

    def _make_room(self, slots: Sequence[AuthorizedSlot]) -> None:
        """Cut the block unless it has room for these slots."""
        extras = self._extras + sum(one.slot.has_extra for one in slots)
        if len(self.draft.slots) + len(slots) > self.slots_max or extras > EXTRAS_MAX:
            self.cut()

    def _place(self, kind: Slot, fill: AuthorizedSlot) -> int | None:
        place = self._places.get(kind)
        if place is not None and self.draft.slots[place].slot.got + fill.slot.got > _UNITS_MAX:
            return None
        return place


def _sum(first: AuthorizedSlot, other: AuthorizedSlot) -> AuthorizedSlot:
    sold, got = first.slot.sold + other.slot.sold, first.slot.got + other.slot.got
    return first._replace(slot=first.slot._replace(sold=sold, got=got))
