"""A reader's view of a room: messages with their edits, reactions and moderation.

    timeline = Timeline()
    timeline.add(Heard(cid, account, time_ms, body))       # in any order
    line = timeline.line(cid)                              # None for what is not words, or is gone

Each message changes one thing, and of several that change the same the newest counts, by (time,
CID). So readers who have heard the same messages see the same, in whatever order these came. The
order of the lines is that of the room's history.
"""

from bisect import insort
from dataclasses import dataclass, field
from typing import Final

from outcry.chat.bodies import Ban, Body, Edit, Hide, Pin, React, Retract, Say, Share

BANNED: Final = "banned"


@dataclass(frozen=True, slots=True)
class Heard:
    """A message that somebody's key has signed for `account`."""

    cid: bytes
    account: bytes
    time_ms: int
    body: Body


@dataclass(frozen=True, slots=True)
class Line:
    """A message as a reader sees it now.

    `reactions` has who gave each sign, in the order in which they came. `hidden` is a moderator's
    reason to hide it, None if nobody did. `transaction` is that of an order which it shows.
    """

    cid: bytes
    account: bytes
    time_ms: int
    text: str
    answers: bytes | None = None
    transaction: bytes | None = None
    is_edited: bool = False
    is_pinned: bool = False
    hidden: str | None = None
    reactions: dict[str, tuple[bytes, ...]] = field(default_factory=dict)


_Place = tuple[int, bytes]  # (time, CID): of several changes of one thing the last one counts


class Timeline:
    """A reader's view of a room: all received messages, as far as they change what is shown."""

    def __init__(self) -> None:
        self._messages: dict[bytes, Heard] = {}
        self._edits: dict[tuple[bytes, bytes], dict[bytes, Heard]] = {}  # by target and author
        self._reactions: dict[bytes, dict[bytes, Heard]] = {}  # by target, then by their own CID
        self._taken_back: dict[tuple[bytes, bytes], _Place] = {}  # by target and author
        self._pins: dict[bytes, tuple[_Place, bool]] = {}
        self._hidden: dict[bytes, tuple[_Place, str | None]] = {}
        self._bans: dict[bytes, list[tuple[_Place, int]]] = {}  # (place, until) by account

    def add(self, heard: Heard) -> None:
        """Take a message; one that was taken before changes nothing."""
        place = _place(heard)
        match heard.body:
            case Say() | Share():
                self._messages[heard.cid] = heard
            case Edit(target, _):
                self._edits.setdefault((target, heard.account), {})[heard.cid] = heard
            case React(target, _):
                self._reactions.setdefault(target, {})[heard.cid] = heard
            case Retract(target):
                _keep_last(self._taken_back, (target, heard.account), place)
            case Pin(target, pinned):
                _keep_last(self._pins, target, (place, pinned))
            case Hide(target, hidden, reason):
                _keep_last(self._hidden, target, (place, reason if hidden else None))
            case Ban(account, until_ms, _):
                bans = self._bans.setdefault(account, [])
                if (place, until_ms) not in bans:
                    insort(bans, (place, until_ms))

    def line(self, cid: bytes) -> Line | None:
        """Words as they are to be shown now; None for anything else, and for what is gone."""
        heard = self._messages.get(cid)
        if heard is None or self._is_gone(heard):
            return None
        body = heard.body
        assert isinstance(body, Say | Share)
        edit = self._edit_of(heard)
        return Line(
            cid,
            heard.account,
            heard.time_ms,
            body.text if edit is None else edit.text,
            answers=body.answers if isinstance(body, Say) else None,
            transaction=body.transaction if isinstance(body, Share) else None,
            is_edited=edit is not None,
            is_pinned=cid in self._pins and self._pins[cid][1],
            hidden=self._why_hidden(heard),
            reactions=self._reactions_to(cid),
        )

    def is_banned(self, heard: Heard) -> bool:
        """Whether its author was banned at that time."""
        until_ms = 0
        for place, until in self._bans.get(heard.account, ()):
            if place[0] <= heard.time_ms:
                until_ms = until
        return heard.time_ms < until_ms

    def pinned(self) -> list[Line]:
        """What is pinned, the last pin first."""
        pins = sorted(((place, cid) for cid, (place, on) in self._pins.items() if on), reverse=True)
        lines = (self.line(cid) for _, cid in pins)
        return [line for line in lines if line is not None]

    def thread(self, cid: bytes) -> list[Line]:
        """The words that an answer leads back to, and all that answers them, by time."""
        root = cid
        while (heard := self._messages.get(root)) is not None:
            above = heard.body.answers if isinstance(heard.body, Say) else None
            if above is None or above not in self._messages:
                break
            root = above
        found = {root}
        for heard in sorted(self._messages.values(), key=_place):
            if isinstance(heard.body, Say) and heard.body.answers in found:
                found.add(heard.cid)
        lines = (self.line(each) for each in found)
        return sorted(
            (line for line in lines if line is not None), key=lambda line: (line.time_ms, line.cid)
        )

    def _edit_of(self, heard: Heard) -> Edit | None:
        """The other words that its author has for a message now, if there are any."""
        edits = self._edits.get((heard.cid, heard.account), {}).values()
        for edit in sorted(edits, key=_place, reverse=True):
            if _place(edit) < _place(heard):
                break
            if not self._is_gone(edit) and not self.is_banned(edit):
                assert isinstance(edit.body, Edit)
                return edit.body
        return None

    def _is_gone(self, heard: Heard) -> bool:
        taken_back = self._taken_back.get((heard.cid, heard.account))
        return taken_back is not None and taken_back[0] >= heard.time_ms

    def _why_hidden(self, heard: Heard) -> str | None:
        _, reason = self._hidden.get(heard.cid, ((0, b""), None))
        if reason is not None:
            return reason
        return BANNED if self.is_banned(heard) else None

    def _reactions_to(self, cid: bytes) -> dict[str, tuple[bytes, ...]]:
        given: dict[str, dict[bytes, None]] = {}
        reactions = self._reactions.get(cid, {}).values()
        for heard in sorted(reactions, key=_place):
            if not self._is_gone(heard) and not self.is_banned(heard):
                assert isinstance(heard.body, React)
                given.setdefault(heard.body.sign, {})[heard.account] = None
        return {sign: tuple(accounts) for sign, accounts in given.items()}


def _place(heard: Heard) -> _Place:
    return heard.time_ms, heard.cid


def _keep_last(kept: dict, name: object, change: object) -> None:  # type: ignore[type-arg]
    """Of several changes of one thing keep the last."""
    if name not in kept or kept[name] < change:
        kept[name] = change
