"""All rooms of a node: who may post, what is kept on disk, and how nodes come to agree.

*One rule for what is refused.* A refusal that depends on when or where a message arrives (the
rate of arrival, a clock) is made only by `accept`, on the node where the message enters. What
`absorb` takes from other nodes is refused only for what the message itself, or the committed chain,
decides: its form, its signature, the key's authority at the time it names. So a message that one
node took reaches all, whatever each thought of it when it was gossiped. What keeps a hostile node
from flooding others by synchronisation are bounds that are functions of the set of messages
(`chat._retention`); and a message from the future is left aside until its time has come, when it is
offered again.

*What is kept in memory* is what orders a room (`chat.entry`); what was said is read from the disk.
"""

from collections import Counter, OrderedDict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from threading import RLock
from typing import Final

from outcry.chat import faults
from outcry.chat._rates import PostRates
from outcry.chat._retention import MINUTE_MS
from outcry.chat._store import Changes, KeptMessage, MessageStore
from outcry.chat.admission import Admitted, admit, cid_of_wire, is_sealed, wire_of
from outcry.chat.authority import Authority, check_authority
from outcry.chat.bodies import Passing
from outcry.chat.discussions import DISCUSSIONS_LANE, DiscussionLane, in_lane
from outcry.chat.entry import Entry, Kind
from outcry.chat.message import block_of, decode_message
from outcry.chat.results import Absorbed, Accepted, ChatStatistics
from outcry.chat.room import Change, Room
from outcry.chat.sealed import lane_of
from outcry.chat.synchronisation import (
    OVERVIEW_ROOMS_MAX,
    Cursor,
    Differing,
    Overview,
    RoomDigest,
    SyncResponse,
    decode_differing,
    decode_request,
    decode_response,
    request_for,
    wanted,
)
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import cid_of
from outcry.storage import Index

CLOCK_SKEW_MS_MAX: Final = 60_000  # a post further from this node's clock: ClockSkew
ROOMS_ITEMS_MAX: Final = OVERVIEW_ROOMS_MAX  # nodes could not compare more; the chain allows fewer
PASSED_ITEMS_MAX: Final = 4_096  # messages that are not kept, remembered; older ones count as new


class ChatService:
    """The rooms of one node, kept in its index. Threads take turns; calls block on the disk."""

    def __init__(self, index: Index, network: bytes, authority: Authority) -> None:
        """`set_rooms` has to follow."""
        self._store = MessageStore(index)
        self._network = network
        self._authority = authority
        self._lock = RLock()
        self._rates = PostRates()
        self._signs = PostRates()  # of life: who types says no less for that
        self._refused: Counter[str] = Counter()
        self._accepted = 0
        self._absorbed = 0
        self._passed: OrderedDict[bytes, None] = OrderedDict()
        self._rooms: dict[str, Room] = {}

    @property
    def rooms(self) -> tuple[str, ...]:
        """The names of all rooms but discussions."""
        return tuple(self._rooms)

    def is_discussion(self, room: str) -> bool:
        """Whether this is the name of an open discussion."""
        return self._authority.discussion_state(room) == "open"

    def set_rooms(self, names: Collection[str]) -> None:
        """Have exactly these rooms: load what the index keeps of them, delete all other messages.

        Errors: `HistoryDamaged`, and the local faults of `storage`.
        """
        with self._lock:
            for name in names:
                if name not in self._rooms:
                    self._rooms[name] = self._load(name)
            for name in {*self._rooms, *self._store.names()}.difference(names):
                self._rooms.pop(name, None)
                self._store.forget(name)

    # ---- messages that enter here --------------------------------------------------------------

    def admit(self, wire: bytes) -> Admitted:
        """A message whose bytes are right; touches no room.

        Errors: those of `chat.admission.admit`.
        """
        try:
            return admit(wire, self._network)
        except faults.ChatFault as fault:
            self._refused[fault.code] += 1
            raise

    def screen(self, wire: bytes, now_ms: int) -> bool:
        """Whether a message is worth a look at its signature: it is not here yet.

        That look costs ten times as much. Who has said enough cannot have nodes take it.
        Errors: `MessageTooLong`, `MalformedMessage`, `KeyNotAuthorized`, `RateLimited`.
        """
        if is_sealed(wire):
            return True
        message = decode_message(wire)
        cid = cid_of(block_of(message, wire))
        room = self._lane(message.room) or self._rooms.get(message.room)
        if cid in self._passed or (room is not None and cid in room):
            return False
        owner, per_minute = self._authority.allowance(message.account)
        if not per_minute:
            raise faults.KeyNotAuthorized("the account does not exist yet; make a first deposit")
        rates = self._signs if isinstance(message.body, Passing) else self._rates
        if wait_ms := rates.wait_ms(owner, per_minute, now_ms):
            raise faults.RateLimited(wait_ms)
        return True

    def accept(self, messages: Sequence[Admitted], now_ms: int) -> list[Accepted | RemoteFault]:
        """Take messages that enter here, posted by clients or gossiped by peers; all at once.

        From: anybody.
        Checks: room, time within CLOCK_SKEW_MS_MAX of `now_ms`, the key's authority, the account's
            rate, the room's pause.
        Effects: kept durably; each is shown when all that it follows is.
        Errors: in its place a `ChatFault` for each that is refused, or what keeps the index from
            answering now; local faults of `storage`, after which nothing of them is kept.
        """
        with self._lock:
            results: list[tuple[bytes, bool, Change] | RemoteFault] = []
            with self._changing() as changes:
                for admitted in messages:
                    try:
                        results.append(
                            (admitted.entry.cid, *self._accept(admitted, now_ms, changes))
                        )
                    except RemoteFault as fault:
                        self._refused[fault.code] += 1
                        results.append(fault)
            return [
                item
                if isinstance(item, RemoteFault)
                else Accepted(item[0], item[1], self._store.notify(item[2].shown, changes.admitted))
                for item in results
            ]

    def _accept(self, admitted: Admitted, now_ms: int, changes: Changes) -> tuple[bool, Change]:
        """Whether a message is new here, and what it changes."""
        admitted = self._placed(admitted)
        entry = admitted.entry
        room = self._room(admitted.room)
        if entry.cid in room or entry.cid in self._passed:
            return False, Change()
        if abs(entry.time_ms - now_ms) > CLOCK_SKEW_MS_MAX:
            raise faults.ClockSkew(entry.time_ms, now_ms, CLOCK_SKEW_MS_MAX)
        check_authority(self._authority, room.name, entry)
        if room.is_gone(entry, now_ms):
            raise faults.MessageGone("the author took this message back, or its time is over")
        self._check_rate(room, entry, now_ms)
        changes.admitted[entry.cid] = admitted
        if entry.kind is Kind.PASSING:
            self._passed[entry.cid] = None
            if len(self._passed) > PASSED_ITEMS_MAX:
                self._passed.popitem(last=False)
            return True, Change(shown=(entry.cid,))
        change = room.add(entry, now_ms)
        if entry.cid not in room:
            raise faults.TooOld(
                "the message is older than all that the room stores; write it again"
            )
        changes.add(room, change)
        self._accepted += 1
        return True, change

    def _check_rate(self, room: Room, entry: Entry, now_ms: int) -> None:
        """Raise `RateLimited` if a message exceeds a rate limit or the room's slow mode."""
        is_passing = entry.kind is Kind.PASSING
        if not is_passing and room.is_minute_full(entry):
            raise faults.RateLimited(MINUTE_MS - entry.time_ms % MINUTE_MS)
        if entry.is_private:
            return  # it was paid for
        pause_ms = self._authority.rules(room.name).pause_ms
        newest_ms = room.newest_ms(entry.author) if pause_ms else None
        if newest_ms is not None and entry.kind is Kind.PLAIN and now_ms < newest_ms + pause_ms:
            raise faults.RateLimited(newest_ms + pause_ms - now_ms)
        owner, per_minute = self._authority.allowance(entry.author)
        rates = self._signs if is_passing else self._rates
        if wait_ms := rates.take(owner, per_minute, now_ms):
            raise faults.RateLimited(wait_ms)

    # ---- what readers see ----------------------------------------------------------------------

    def history(self, room: str, limit: int, before: bytes | None = None) -> list[KeptMessage]:
        """The last `limit` messages of a room before `before` (None: the newest), oldest first.

        Errors: `UnknownRoom`, `PageInvalid`, `UnknownCursor`.
        """
        with self._lock:
            if (lane := self._lane(room)) is not None:
                cids = lane.page_in(room, limit, before)
            else:
                cids = self._room(room).page(limit, before)
        found: list[KeptMessage] = []
        while cids and (count := limit - len(found)):
            cids, kept = cids[:-count], self._store.read(cids[-count:])
            found[:0] = (one for one in kept if not self._authority.hides(one.message))
        return found

    def decisions(self, room: str) -> list[KeptMessage]:
        """All that moderators decided, by time: what a reader has to know of a room to hide what
        they have hidden, however long ago.

        Errors: `UnknownRoom`.
        """
        with self._lock:
            cids = [] if self.is_discussion(room) else self._room(room).decisions(0)
        return list(self._store.read(cids))

    def private_room(self, room: bytes, since_ms: int, limit: int) -> list[KeptMessage]:
        """The first `limit` messages of a private room that were signed at `since_ms` or later, by
        time.

        Errors: `PageInvalid`.
        """
        with self._lock:
            cids = self._room(lane_of(room)).page_of(room, since_ms, limit)
        return list(self._store.read(cids))

    def heads(self, room: str) -> list[bytes]:
        """What the next message in the room should follow.

        Errors: `UnknownRoom`.
        """
        with self._lock:
            return [] if self.is_discussion(room) else self._room(room).heads()

    def missing(self, room: str) -> list[bytes]:
        """CIDs of messages that others wait for: reason to synchronise, or to fetch the blocks.

        Errors: `UnknownRoom`.
        """
        with self._lock:
            return self._room(room).missing()

    # ---- synchronisation -----------------------------------------------------------------------

    def overview(self, before_ms: int) -> bytes:
        """What to ask a peer first: see `differing`."""
        with self._lock:
            rooms = [RoomDigest(name, room.digest(before_ms)) for name, room in self._rooms.items()]
        return codec.encode(Overview(self._network, before_ms, rooms))

    def differing(self, response: bytes) -> list[str]:
        """The rooms in which a peer has something else, by its answer to an overview.

        Errors: `MalformedSync`.
        """
        rooms = set(decode_differing(response, self._network).rooms)
        return [name for name in self.rooms if name in rooms]

    def sync_request(self, room: str, before_ms: int) -> bytes:
        """The first request for what a room has from before a time; carry it to a peer's `answer`.

        Errors: `UnknownRoom`.
        """
        with self._lock:
            return self._request(self._room(room), before_ms, None)

    def answer(self, request: bytes) -> bytes:
        """The answer to a peer's overview or request; of a request one page of messages it lacks.

        From: any peer. Checks: form, network, room. Effects: none.
        Errors: `MalformedSync`, `UnknownRoom`.
        """
        decoded = decode_request(request, self._network)
        if isinstance(decoded, Overview):
            with self._lock:
                rooms = [
                    item.room
                    for item in decoded.rooms
                    if item.room in self._rooms
                    and self._rooms[item.room].digest(decoded.before_ms) != item.digest
                ]
            return codec.encode(Differing(self._network, rooms))
        with self._lock:
            keys = self._room(decoded.room).shown_keys(decoded.before_ms)
        page, more = wanted(decoded, keys)
        messages = [wire_of(kept.message) for kept in self._store.read([cid for _, cid in page])]
        after = Cursor(*page[-1]) if more and messages else None
        return codec.encode(SyncResponse(self._network, decoded.room, messages, after))

    def absorb(self, response: bytes, before_ms: int, now_ms: int) -> Absorbed:
        """Take what a peer's `answer` to a `sync_request` with `before_ms` brought.

        From: the peer that was asked.
        Checks: form, signatures, the keys' authority; not the rate, not the age.
        Effects: kept durably in one transaction. Messages from the future, of keys that are not
            (yet) authorised, or forged are passed over and counted.
        Errors: `MalformedSync`, `UnknownRoom`; local faults of `storage`.
        """
        page = decode_response(response, self._network)
        with self._lock:
            room = self._room(page.room)
            refused: Counter[str] = Counter()
            with self._changing() as changes:
                for wire in page.messages:
                    try:
                        self._absorb(wire, room, now_ms, changes)
                    except faults.ChatFault as fault:
                        refused[fault.code] += 1
                    except RemoteFault as fault:  # of a busy index; the next comparison goes on
                        refused[fault.code] += 1
                        break
                if page.after is None:
                    changes.add(room, room.settle())
            total = next((change for _, change in changes.by_room()), Change())
            self._refused.update(refused)
            self._absorbed += len(total.kept)
            following = None
            if page.after is not None:
                following = self._request(room, before_ms, page.after)
            shown = self._store.notify(total.shown, changes.admitted)
            return Absorbed(total.kept, shown, refused, following)

    def _absorb(self, wire: bytes, room: Room, now_ms: int, changes: Changes) -> None:
        """Validate a message received during synchronization, and add it to the room.

        Errors: any `ChatFault` that does not depend on when or where the message arrives.
        """
        cid = cid_of_wire(wire)
        if cid in room:  # not worth a signature
            room.offer(cid)
            return
        admitted = self._placed(admit(wire, self._network))
        entry = admitted.entry
        if admitted.room != room.name or entry.kind is Kind.PASSING:
            raise faults.MalformedSync("a message does not belong to the room")
        if entry.time_ms > now_ms + CLOCK_SKEW_MS_MAX:
            raise faults.ClockSkew(entry.time_ms, now_ms, CLOCK_SKEW_MS_MAX)
        check_authority(self._authority, room.name, entry)
        changes.admitted[cid] = admitted
        changes.add(room, room.add(entry, now_ms))
        room.offer(cid)

    # ---- time, and the chain -------------------------------------------------------------------

    def tick(self, now_ms: int) -> tuple[KeptMessage, ...]:
        """Show what has waited too long for what it follows, and delete what was to last until now;
        call it every second or so."""
        with self._lock:
            for name, room in self._rooms.items():
                if room.history_factor != self._authority.rules(name).history:
                    self._rooms[name] = self._load(name)
            with self._changing() as changes:
                for room in self._rooms.values():
                    changes.add(room, room.tick(now_ms))
                    if isinstance(room, DiscussionLane):
                        changes.add(room, room.sweep(self._authority.discussion_state))
            return self._store.notify(
                [cid for _, change in changes.by_room() for cid in change.shown], {}
            )

    def recheck(self, account: bytes, key: bytes, since_ms: int) -> list[bytes]:
        """Drop what a key signed from a block's time on without authority; call it when that block
        changes its scope.

        A message may have come before the block that took the key's powers at an earlier time.
        Returns the CIDs dropped.
        """
        with self._lock:
            self._authority.look_again(account, key)
            void = {
                room: [
                    cid
                    for cid in room.of_key(account, key, since_ms)
                    if not self._authority.may_speak(account, key, room.entry(cid).time_ms)
                ]
                for room in self._rooms.values()
            }
            return self._drop(void)

    def recheck_room(self, name: str, since_ms: int) -> list[bytes]:
        """Drop what a room has from before it was opened, and what was decided from a block's time
        on by who was no moderator any more; call it when that block changes the room. What is too
        old for it from now on goes with the next `tick`.

        Both may have come before the block. Returns the CIDs dropped.
        Errors: `UnknownRoom`.
        """
        with self._lock:
            room, rules = self._room(name), self._authority.rules(name)
            room.keep_ms = rules.keep_ms
            void = room.older_than(rules.opened_ms)
            for cid in room.decisions(since_ms):
                entry = room.entry(cid)
                if not self._authority.may_decide(name, entry.author, entry.time_ms):
                    void.append(cid)
            return self._drop({room: void})

    def statistics(self) -> ChatStatistics:
        """What all rooms hold at this instant."""
        with self._lock:
            rooms = {name: room.statistics() for name, room in self._rooms.items()}
            return ChatStatistics(
                rooms, self._accepted, self._absorbed, dict(self._refused), len(self._rates)
            )

    # ---- helpers -------------------------------------------------------------------------------

    def _placed(self, admitted: Admitted) -> Admitted:
        """A message with the room that keeps it. Errors: `UnknownRoom`."""
        if admitted.room == DISCUSSIONS_LANE:
            raise faults.UnknownRoom(admitted.room)
        return in_lane(admitted) if self.is_discussion(admitted.room) else admitted

    def _lane(self, room: str) -> DiscussionLane | None:
        """The lane of an open discussion; None for any other room."""
        lane = self._rooms.get(DISCUSSIONS_LANE)
        return lane if isinstance(lane, DiscussionLane) and self.is_discussion(room) else None

    def _room(self, name: str) -> Room:
        room = self._rooms.get(name)
        if room is None:
            raise faults.UnknownRoom(name)
        return room

    def _drop(self, void: Mapping[Room, Iterable[bytes]]) -> list[bytes]:
        with self._changing() as changes:
            for room, cids in void.items():
                changes.add(room, room.drop(dict.fromkeys(cids)))
        return [cid for _, change in changes.by_room() for cid in change.dropped]

    def _request(self, room: Room, before_ms: int, after: Cursor | None) -> bytes:
        keys = room.shown_keys(before_ms)
        return codec.encode(request_for(self._network, room.name, keys, before_ms, after))

    @contextmanager
    def _changing(self) -> Iterator[Changes]:
        """What is done to rooms becomes durable at the end. If that fails, or anything before it,
        they become again what the disk holds."""
        changes = Changes()
        try:
            yield changes
            self._store.write(changes)
        except BaseException:
            for room, _ in changes.by_room():
                self._rooms[room.name] = self._load(room.name)
            raise

    def _load(self, name: str) -> Room:
        rules = self._authority.rules(name)
        room = self._store.load(name, rules.opened_ms, rules.history)
        room.keep_ms, room.history_factor = rules.keep_ms, rules.history
        return room
