"""A room: a set of messages, and the one history that every node derives from it.

    room = Room("OUT-USD")
    change = room.add(entry, now_ms)
    room.page(limit=50)

*What is kept* is a function of all messages ever seen (`chat._retention`), *how it is sorted* a
function of what is shown (`chat._causality`); so nodes that have seen the same messages, in
whatever order and however often, show the same history.

*Waiting* only delays. A message that follows unknown ones is kept, but shown when they arrive;
or when a peer shows it without having them; or after PARENT_WAIT_MS_MAX, because those it names
may have left every room long ago, or never have existed. When they come after all, the order
is computed anew. Nothing is ever dropped for what it follows.

*What goes early* goes everywhere: what its author took back, with its edits; what was to last until
a time that has passed; and what is older than the room keeps. None of it is taken again. Where a
room is full such a gap may be filled by older messages that another node still has; comparing rooms
brings them.
"""

from bisect import bisect_left, insort
from collections import OrderedDict
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import islice
from typing import Final

from outcry.chat._causality import CausalOrder
from outcry.chat._retention import DECISIONS, MESSAGE_BOUNDS, Bounds, Key, Retention
from outcry.chat.entry import Entry, Kind
from outcry.chat.faults import PageInvalid, UnknownCursor
from outcry.chat.message import HEADS_ITEMS_MAX
from outcry.chat.synchronisation import digest_of

WAITING_ITEMS_MAX: Final = 512  # more: what waited longest is shown without what it follows
PARENT_WAIT_MS_MAX: Final = 30_000  # after this a message is shown without what it follows
GONE_ITEMS_MAX: Final = 2_048  # more that left: what follows the first of them waits in vain
MISSING_ITEMS_MAX: Final = 64  # more missing messages: named when these have come
PAGE_MESSAGES_MAX: Final = 1_000  # a larger page: PageInvalid


@dataclass(frozen=True, slots=True)
class Change:
    """What an operation did: CIDs newly kept, newly shown (in causal order), and no longer kept."""

    kept: tuple[bytes, ...] = ()
    shown: tuple[bytes, ...] = ()
    dropped: tuple[bytes, ...] = ()


NOTHING: Final = Change()


@dataclass(frozen=True, slots=True)
class RoomStatistics:
    """The messages of a room.

    shown      messages that readers see
    waiting    messages that wait for earlier ones which they follow
    missing    earlier messages that no node has sent yet
    heads      newest messages, which a new one has to follow
    """

    shown: int
    waiting: int
    missing: int
    heads: int


class Room:
    """The messages of one room. Not safe for concurrent use: its owner holds a lock."""

    def __init__(
        self, name: str, bounds: Bounds = MESSAGE_BOUNDS, decisions: Bounds = DECISIONS
    ) -> None:
        self.name = name
        self.keep_ms = 0
        """After this time messages are deleted; 0: as late as possible. Decisions stay."""
        self.history_factor = 1
        """The `RoomRules.history` with which it was loaded."""
        self._entries: dict[bytes, Entry] = {}
        self._children: dict[bytes, set[bytes]] = {}  # also of CIDs that are not here
        self._messages = Retention(bounds)
        self._decisions = Retention(decisions)
        self._order = CausalOrder(self._entries, self._children)
        self._shown: list[Key] = []
        self._digest: tuple[int, bytes] | None = None  # (before which time, of what is shown)
        self._awaited: dict[bytes, set[bytes]] = {}  # waiting message -> what it waits for
        self._since_ms: dict[bytes, int] = {}  # waiting message -> when it began
        self._offered: set[bytes] = set()  # waiting messages that a peer already shows
        self._about: dict[bytes, set[bytes]] = {}  # target -> its edits, and what takes it back
        self._ending: list[Key] = []  # (until, CID)
        self._gone: OrderedDict[bytes, None] = OrderedDict()  # what left: nobody waits for that

    def __contains__(self, cid: bytes) -> bool:
        return cid in self._entries

    def __len__(self) -> int:
        return len(self._entries)

    def add(self, entry: Entry, now_ms: int) -> Change:
        """Keep a message, unless it is gone already, or older than all that a full room keeps.

        Again: nothing changes.
        """
        cid = entry.cid
        if cid in self._entries or self.is_gone(entry, now_ms):
            return NOTHING
        leaving = self._keep(entry)
        if cid not in self._entries:
            return NOTHING
        dropped = [] if leaving is None else [leaving]
        if entry.kind is Kind.RETRACT:
            dropped = list(dict.fromkeys((*dropped, *self._taken_back_by(entry))))
        shown = [freed for gone in dropped for freed in self._drop(gone)]
        awaited = {
            head for head in entry.heads if head not in self._order and head not in self._gone
        }
        if awaited:
            self._awaited[cid] = awaited
            self._since_ms[cid] = now_ms
        else:
            shown += self._show([cid])
        if len(self._awaited) > WAITING_ITEMS_MAX:
            shown += self._show([next(iter(self._awaited))])
        return self._change([cid], shown, dropped)

    def offer(self, cid: bytes) -> None:
        """Note that a peer shows a message that is kept here, for `settle`."""
        if cid in self._awaited:
            self._offered.add(cid)

    def is_gone(self, entry: Entry, now_ms: int) -> bool:
        """Whether a message was taken back, or has lasted as long as it, or anything here, may."""
        if 0 < entry.until_ms <= now_ms or (
            entry.kind is not Kind.DECISION and 0 < self.keep_ms <= now_ms - entry.time_ms
        ):
            return True
        about = (*self._about.get(entry.cid, ()), *self._about.get(entry.target, ()))
        return any(self._entries[cid].takes_back(entry) for cid in about)

    def load(self, kept: Iterable[tuple[Entry, bool]]) -> Change:
        """Fill an empty room with (message, was shown); what waited is shown at the next `tick`.

        Returns what the bounds of this version no longer keep.
        """
        dropped: list[bytes] = []
        waiting: list[bytes] = []
        for entry, was_shown in kept:
            if (leaving := self._keep(entry)) is not None:
                dropped.append(leaving)
                if leaving != entry.cid:
                    self._drop(leaving)
            if entry.cid not in self._entries:
                continue
            if was_shown:
                self._show_one(entry.cid)
            else:
                waiting.append(entry.cid)
        for cid in waiting:
            if cid in self._entries:
                self._awaited[cid] = {
                    head for head in self._entries[cid].heads if head not in self._order
                }
                self._since_ms[cid] = 0
        return Change(dropped=tuple(dropped))

    def tick(self, now_ms: int) -> Change:
        """Show what has waited too long, and drop what was to last until now, or is too old."""
        late = [
            cid for cid, since in self._since_ms.items() if now_ms >= since + PARENT_WAIT_MS_MAX
        ]
        shown = self._show(late)
        due = [cid for _, cid in self._ending[: bisect_left(self._ending, (now_ms + 1, b""))]]
        edits = [edit for cid in due for edit in self._edits_of(cid)]
        gone = self.drop(dict.fromkeys((*due, *edits, *self._too_old(now_ms))))
        return self._change([], [*shown, *gone.shown], list(gone.dropped))

    def settle(self) -> Change:
        """Show what peers show although they do not have what it follows either.

        To be called when a peer has sent all that it shows.
        """
        return self._change([], self._show(sorted(self._offered)), [])

    def drop(self, cids: Iterable[bytes]) -> Change:
        """Take messages out, for a reason that every node shares."""
        dropped = [cid for cid in cids if cid in self._entries]
        shown: list[bytes] = []
        for cid in dropped:
            shown += self._drop(cid)
        return self._change([], shown, dropped)

    def entry(self, cid: bytes) -> Entry:
        """A kept message; KeyError for others."""
        return self._entries[cid]

    def is_shown(self, cid: bytes) -> bool:
        """Whether the message is part of the history."""
        return cid in self._order

    def history(self) -> list[bytes]:
        """All shown messages in causal order."""
        return self._order.cids()

    def in_order(self, cids: Iterable[bytes]) -> list[bytes]:
        """Those of `cids` that are shown, in causal order."""
        return self._order.sorted({cid for cid in cids if cid in self._order})

    def page(self, limit: int, before: bytes | None = None) -> list[bytes]:
        """The last `limit` messages before `before` (None: the newest), in causal order.

        Errors: `PageInvalid`, `UnknownCursor`.
        """
        if not 1 <= limit <= PAGE_MESSAGES_MAX:
            raise PageInvalid(limit, PAGE_MESSAGES_MAX)
        if before is not None and before not in self._order:
            raise UnknownCursor(
                "this node does not have that message; begin again with the newest page"
            )
        return self._order.page(limit, before)

    def page_of(self, author: bytes, since_ms: int, limit: int) -> list[bytes]:
        """The first `limit` shown messages of an author from `since_ms` on, by their time.

        Errors: `PageInvalid`.
        """
        if not 1 <= limit <= PAGE_MESSAGES_MAX:
            raise PageInvalid(limit, PAGE_MESSAGES_MAX)
        kept = self._messages.of_author(author, since_ms)
        return list(islice((cid for _, cid in kept if cid in self._order), limit))

    def heads(self) -> list[bytes]:
        """What a new message should follow: the newest that nothing follows yet."""
        return self._order.heads(HEADS_ITEMS_MAX)

    def missing(self) -> list[bytes]:
        """CIDs that waiting messages follow and that are not here."""
        found: dict[bytes, None] = {}
        for awaited in self._awaited.values():
            found.update(dict.fromkeys(sorted(awaited - self._entries.keys())))
            if len(found) >= MISSING_ITEMS_MAX:
                break
        return list(found)[:MISSING_ITEMS_MAX]

    def shown_keys(self, before_ms: int | None = None) -> list[Key]:
        """(time, CID) of the shown messages, ascending: the set that is synchronised.

        With `before_ms` only those whose author's clock showed an earlier time.
        """
        end = None if before_ms is None else bisect_left(self._shown, (before_ms, b""))
        return self._shown[:end]

    def digest(self, before_ms: int) -> bytes:
        """One hash over `shown_keys(before_ms)`, made anew only when these have changed."""
        if self._digest is None or self._digest[0] != before_ms:
            self._digest = before_ms, digest_of(self.shown_keys(before_ms))
        return self._digest[1]

    def is_minute_full(self, entry: Entry) -> bool:
        """Whether something else that its author said in that minute would have to go for it."""
        kept = self._retention(entry)
        return kept.in_minute(entry.author, entry.time_ms) >= kept.bounds.per_minute

    def newest_ms(self, author: bytes) -> int | None:
        """The time of the author's newest talk."""
        kept = self._messages.of_author(author)
        return kept[-1][0] if kept else None

    def of_key(self, author: bytes, key: bytes, since_ms: int) -> list[bytes]:
        """What the key signed for the author from a time on, of all that is kept."""
        kept = [
            *self._messages.of_author(author, since_ms),
            *self._decisions.of_author(author, since_ms),
        ]
        return [cid for _, cid in kept if self._entries[cid].key == key]

    def decisions(self, since_ms: int) -> list[bytes]:
        """What moderators decided from a time on."""
        kept = self._decisions.keys
        return [cid for _, cid in kept[bisect_left(kept, (since_ms, b"")) :]]

    def older_than(self, time_ms: int) -> list[bytes]:
        """All that is kept from before a time."""
        both = self._messages.keys, self._decisions.keys
        return [cid for kept in both for _, cid in kept[: bisect_left(kept, (time_ms, b""))]]

    def statistics(self) -> RoomStatistics:
        """What the room holds at this instant."""
        return RoomStatistics(
            len(self._order), len(self._awaited), len(self.missing()), len(self.heads())
        )

    # ---- what is kept --------------------------------------------------------------------------

    def _too_old(self, now_ms: int) -> list[bytes]:
        """Talk that the room keeps no longer. Each message has its own time, also another one's
        edit: so nobody has to know what it was about."""
        if not self.keep_ms:
            return []
        kept = self._messages.keys
        return [cid for _, cid in kept[: bisect_left(kept, (now_ms - self.keep_ms + 1, b""))]]

    def _retention(self, entry: Entry) -> Retention:
        return self._decisions if entry.kind is Kind.DECISION else self._messages

    def _keep(self, entry: Entry) -> bytes | None:
        """Keep a message if the bounds allow; returns the CID that must leave, maybe its own."""
        cid = entry.cid
        leaving = self._retention(entry).offer(entry.author, (entry.time_ms, cid))
        if leaving is not None and leaving[1] == cid:
            return cid
        self._entries[cid] = entry
        for head in entry.heads:
            self._children.setdefault(head, set()).add(cid)
        if entry.target:
            self._about.setdefault(entry.target, set()).add(cid)
        if entry.until_ms:
            insort(self._ending, (entry.until_ms, cid))
        return None if leaving is None else leaving[1]

    def _drop(self, cid: bytes) -> list[bytes]:
        """Forget a kept message; returns what no longer has to wait for it."""
        entry = self._entries[cid]
        if cid in self._order:
            self._order.hide(cid)
            del self._shown[bisect_left(self._shown, (entry.time_ms, cid))]
            self._forget_digest(entry)
        self._stop_waiting(cid)
        del self._entries[cid]
        self._gone[cid] = None
        if len(self._gone) > GONE_ITEMS_MAX:
            self._gone.popitem(last=False)
        self._retention(entry).remove(entry.author, (entry.time_ms, cid))
        for head in entry.heads:
            _discard(self._children, head, cid)
        if entry.target:
            _discard(self._about, entry.target, cid)
        if entry.until_ms:
            del self._ending[bisect_left(self._ending, (entry.until_ms, cid))]
        return self._show(self._freed_by(cid))

    def _taken_back_by(self, retract: Entry) -> list[bytes]:
        """What a message takes back of what is here."""
        concerned = (retract.target, *sorted(self._about[retract.target]))
        return [
            cid
            for cid in concerned
            if cid in self._entries and retract.takes_back(self._entries[cid])
        ]

    def _edits_of(self, cid: bytes) -> list[bytes]:
        """Its author's other words for a message."""
        return [
            edit
            for edit in sorted(self._about.get(cid, ()))
            if self._entries[edit].kind is Kind.EDIT
            and self._entries[edit].author == self._entries[cid].author
        ]

    # ---- what is shown -------------------------------------------------------------------------

    def _show(self, cids: Iterable[bytes]) -> list[bytes]:
        """Show these whatever they wait for, and all that then waits for nothing."""
        shown: list[bytes] = []
        ready = list(cids)
        while ready:
            cid = ready.pop()
            if cid in self._order:
                continue
            self._stop_waiting(cid)
            self._show_one(cid)
            shown.append(cid)
            ready += self._freed_by(cid)
        return shown

    def _show_one(self, cid: bytes) -> None:
        self._order.show(cid)
        insort(self._shown, (self._entries[cid].time_ms, cid))
        self._forget_digest(self._entries[cid])

    def _forget_digest(self, changed: Entry) -> None:
        if self._digest is not None and changed.time_ms < self._digest[0]:
            self._digest = None

    def _freed_by(self, cid: bytes) -> list[bytes]:
        """Waiting messages for which `cid` was the last that they awaited."""
        freed = []
        for child in self._children.get(cid, ()):
            awaited = self._awaited.get(child)
            if awaited is not None:
                awaited.discard(cid)
                if not awaited:
                    freed.append(child)
        return freed

    def _stop_waiting(self, cid: bytes) -> None:
        self._awaited.pop(cid, None)
        self._since_ms.pop(cid, None)
        self._offered.discard(cid)

    def _change(self, kept: list[bytes], shown: list[bytes], dropped: list[bytes]) -> Change:
        still = [cid for cid in shown if cid in self._order]
        if len(still) > 1:
            still = self._order.sorted(still)
        return Change(tuple(kept), tuple(still), tuple(dropped))


def _discard(groups: dict[bytes, set[bytes]], name: bytes, cid: bytes) -> None:
    members = groups[name]
    members.discard(cid)
    if not members:
        del groups[name]
