"""Chooses a follower's parent and spares among its candidates.

    parents.plan(tree.candidates(own), now_ms)
    for peer, wants_bundle in parents.update(height, now_ms).items():
        ...     # keep one request open; report it by `asked`, then by `answered` or `drop`

A height is only a claim. A spare that claims more than the parent delivers becomes the parent, and
is dropped unless it then delivers that much itself.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from outcry.node.sync.push.tree import SPARES

LAG_MS: Final = 1_000  # a claimed height that has not arrived by then changes the parent
ANSWER_MS_MAX: Final = 4_000  # a peer that takes longer is dropped
RETRY_MS: Final = 10_000  # a dropped candidate is not asked for so long
ROTATION_MS: Final = 30_000  # one spare is replaced so often, in case all three withhold blocks


@dataclass(slots=True)
class _Link:
    """What a parent or spare has said. It has until `due_ms` for the height that it `claimed`."""

    height: int = 0
    has_room: bool | None = None  # None before its first answer
    claimed: int = 0
    due_ms: int = 0
    asked_height: int = 0
    keeps_up: bool = False


class Parents:
    """One follower's links towards the voters. `changes` counts the parents that it has taken."""

    def __init__(self) -> None:
        self.parent: str | None = None
        self.changes = 0
        self._height = 0
        self._candidates: Sequence[str] = ()
        self._links: dict[str, _Link] = {}
        self._retry_ms: dict[str, int] = {}
        self._may_return = True  # to the assigned parent; once between two rotations
        self._rotation_ms = 0
        self._polls_until_ms = 0

    def plan(self, candidates: Sequence[str], now_ms: int) -> None:
        """Move to other candidates. The parent stays until one of them can take over."""
        if candidates == self._candidates:
            return
        self._candidates = candidates
        if not candidates:
            self.parent = None
        kept = {self.parent, *candidates[:SPARES]}
        self._links = {peer: link for peer, link in self._links.items() if peer in kept}
        self._retry_ms = {peer: at for peer, at in self._retry_ms.items() if at > now_ms}
        self._may_return, self._rotation_ms = True, now_ms + ROTATION_MS

    def asked(self, peer: str) -> None:
        """Note that a request leaves."""
        if link := self._links.get(peer):
            link.asked_height = self._height

    def answered(self, peer: str, height: int, now_ms: int, *, has_room: bool) -> None:
        """Take the height that a peer claims. An earlier claim stands until it is met."""
        link = self._links.get(peer)
        if link is None:
            return
        link.height, link.has_room, link.keeps_up = height, has_room, height >= link.asked_height
        if link.claimed <= self._height:
            link.claimed, link.due_ms = height, now_ms + LAG_MS
        if peer == self.parent and not has_room:
            self.parent = None

    def drop(self, peer: str, now_ms: int) -> None:
        """Give up a peer. All other candidates come before it from now on."""
        self._links.pop(peer, None)
        self._retry_ms[peer] = now_ms + RETRY_MS
        if peer == self.parent:
            self.parent = None

    def update(self, height: int, now_ms: int) -> dict[str, bool]:
        """Take the verified height; return the peers to ask, and whether for bundles."""
        self._height = height
        parent_first = sorted(self._links.items(), key=lambda item: item[0] != self.parent)
        for peer, link in parent_first:
            if link.claimed > height and now_ms >= link.due_ms:
                self._on_lag(peer, now_ms)
        if now_ms >= self._rotation_ms:
            self._may_return, self._rotation_ms = True, now_ms + ROTATION_MS
            if spares := [peer for peer in self._links if peer != self.parent]:
                self._replace(spares[0], now_ms)
        self._choose(now_ms)
        while len(self._links) <= SPARES and (candidate := self._next(now_ms)):
            self._links[candidate] = _Link()
        return {peer: peer == self.parent for peer in self._links}

    def is_fed(self, now_ms: int) -> bool:
        """Whether blocks arrive without polling."""
        return self.parent is not None and now_ms >= self._polls_until_ms

    def wake_ms(self, now_ms: int) -> int:
        """Return when to call `update` again if nothing happens."""
        claims = [link.due_ms for link in self._links.values() if link.claimed > self._height]
        return min(claims, default=now_ms + ANSWER_MS_MAX)

    def _on_lag(self, peer: str, now_ms: int) -> None:
        link = self._links[peer]
        if peer == self.parent:
            self.drop(peer, now_ms)
        elif link.has_room:
            self._promote(peer, now_ms)
        else:
            link.due_ms = self._polls_until_ms = now_ms + LAG_MS
            self._replace(peer, now_ms)

    def _choose(self, now_ms: int) -> None:
        """Return to the assigned parent if it keeps up; without a parent, take the best spare."""
        offers = {peer: link for peer, link in self._links.items() if link.has_room}
        assigned = self._candidates[0] if self._candidates else ""
        if self._may_return and assigned in offers and offers[assigned].keeps_up:
            if assigned != self.parent:
                self._may_return = False
                self._promote(assigned, now_ms)
        elif self.parent not in self._candidates:
            if usable := [peer for peer in offers if peer != self.parent]:
                self._promote(max(usable, key=lambda peer: offers[peer].height), now_ms)
                return
            for peer in [peer for peer, link in self._links.items() if link.has_room is False]:
                self._replace(peer, now_ms)

    def _promote(self, peer: str, now_ms: int) -> None:
        former, self.parent = self.parent, peer
        self.changes += 1
        for link in self._links.values():
            link.due_ms = now_ms + LAG_MS
        if former is not None:
            self._links[former].keeps_up = False
            if former not in self._candidates:
                del self._links[former]

    def _replace(self, peer: str, now_ms: int) -> None:
        """Drop a spare if another candidate can take its place."""
        if candidate := self._next(now_ms):
            self.drop(peer, now_ms)
            self._links[candidate] = _Link()

    def _next(self, now_ms: int) -> str | None:
        unused = {
            one: self._retry_ms.get(one, 0) for one in self._candidates if one not in self._links
        }
        ready = [peer for peer, retry_ms in unused.items() if retry_ms <= now_ms]
        return min(ready, key=unused.__getitem__, default=None)
