"""Decides which followers a node serves, and when their next bundle or height is due."""

from dataclasses import dataclass
from typing import Final

from outcry.node.faults import NoRoomForFollower

CHILD_SLOTS_MAX: Final = 4  # get bundles; one more displaces a worse rank, or gets only heights
WATCHERS_MAX: Final = 12  # get heights; one more displaces a worse rank, or is refused with E955
BUNDLE_MS: Final = 200  # between two bundles for one child
HEIGHT_MS: Final = 500  # between two heights for one watcher
HOLD_MS: Final = 2_000  # a request is answered after so long even without news
SLOT_MS: Final = 4_000  # a follower that has not asked for so long loses its slot
DISTANCE_HEIGHTS_MAX: Final = 256  # a follower that is further behind or ahead has to poll

RANK_NAMED: Final = -1  # of a gateway that the operator has named: no slot, and no pause


@dataclass(slots=True)
class Subscription:
    """A follower that is served. It has everything up to `height`."""

    rank: int = 0
    height: int = 0
    asked_ms: int = 0
    sent_ms: int | None = None
    is_child: bool = False

    @property
    def earliest_ms(self) -> int:
        """The time before which it gets no answer, whatever is new."""
        if self.sent_ms is None or (self.is_child and self.rank == RANK_NAMED):
            return self.asked_ms
        return self.sent_ms + (BUNDLE_MS if self.is_child else HEIGHT_MS)


class Children:
    """The subscriptions at a node that has executed all blocks up to `height`."""

    def __init__(self) -> None:
        self.height = 0
        self._by_peer: dict[str, Subscription] = {}

    def current(self, now_ms: int) -> list[Subscription]:
        """Return the subscriptions that have not expired."""
        return [one for one in self._by_peer.values() if now_ms < one.asked_ms + SLOT_MS]

    def admit(
        self, peer: str, rank: int, height: int, now_ms: int, *, wants_bundle: bool
    ) -> Subscription:
        """Begin or renew the subscription of a follower. Errors: `NoRoomForFollower`."""
        held = self._by_peer.items()
        self._by_peer = {name: one for name, one in held if now_ms < one.asked_ms + SLOT_MS}
        asking = self._by_peer.pop(peer, None) or Subscription()
        asking.rank, asking.height, asking.asked_ms = rank, height, now_ms
        asking.is_child = wants_bundle and self.has_room(asking)
        if (rival := self._rival(asking, is_child=asking.is_child)) is not None:
            if self._by_peer[rival].rank <= rank:
                raise NoRoomForFollower(f"this node already sends heights to {WATCHERS_MAX} others")
            self._by_peer.pop(rival).is_child = False
        self._by_peer[peer] = asking
        return asking

    def has_room(self, asking: Subscription) -> bool:
        """Whether a follower would get bundles if it asked for them."""
        if abs(self.height - asking.height) > DISTANCE_HEIGHTS_MAX:
            return False
        rival = self._rival(asking, is_child=True)
        return rival is None or self._by_peer[rival].rank > asking.rank

    def due_ms(self, asking: Subscription) -> int:
        """Return when to answer a follower, unless `height` rises before that."""
        if asking.sent_ms is None or self.height > asking.height:
            return asking.earliest_ms
        return max(asking.earliest_ms, asking.asked_ms + HOLD_MS)

    def _rival(self, asking: Subscription, *, is_child: bool) -> str | None:
        """Return the peer with the worst rank, if others hold all slots of that kind."""
        holders = [
            (one.rank, peer)
            for peer, one in self._by_peer.items()
            if one.is_child == is_child and one is not asking and one.rank != RANK_NAMED
        ]
        is_full = len(holders) >= (CHILD_SLOTS_MAX if is_child else WATCHERS_MAX)
        return max(holders)[1] if is_full and asking.rank != RANK_NAMED else None
