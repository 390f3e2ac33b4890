"""Runs a private chat device, and writes each change of its state to disk before answering.

    async with keeper.changing() as now_ms:
        keeper.device.invite(group, account, keys, now_ms)
    # stored, and what there was to send is sent

All that comes goes through `take`, in the order of its time; all that is done, through `changing`.
"""

from collections import deque
from collections.abc import AsyncIterator, Collection, Iterable, Iterator
from contextlib import asynccontextmanager, contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

import msgspec
import trio

from outcry.answers.chat import SealedView
from outcry.chat.bodies import Passing
from outcry.chat.faults import ChatFault, KeyNotAuthorized
from outcry.chat.private import Device, Doubled, Event, Invited, Outgoing, Said
from outcry.chat.sealed import admit_sealed
from outcry.client.background import beside
from outcry.client.faults import ClientFault, RefusedByNode
from outcry.client.local_faults import DeviceInUse
from outcry.client.logs import get_logger
from outcry.client.private_chat._keys import Ask, Keys, Known
from outcry.client.private_chat._listener import Listener
from outcry.client.private_chat._traffic import Traffic, now_ms
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.locking import FileLock
from outcry.primitives.seen import SeenKeys
from outcry.primitives.text.human_text import composed, harmless

log = get_logger(__name__)

SOON_MS: Final = 604_800_000  # before its key ends: it may have been renewed
STAY_S: Final = 2.0  # who stays longer hears what comes, even if nobody listens
TEND_S: Final = 60.0  # between two looks at what there is to do
READ_AGAIN_MS: Final = 600_000  # so much later than others a message may reach a node
SAID_ITEMS_MAX: Final = (
    10_000  # messages of a group that are at hand; more: the first are forgotten
)
SEEN_ITEMS_MAX: Final = 65_536  # more messages: what was read first may be read again
_MODE: Final = 0o600
_TOO_MANY: Final = 429


class Notes(msgspec.Struct):
    """The client's own data, stored beside the state of the device.

    names     rooms as people write them, by group: a name keeps its meaning while there is a group
    read_ms   until when a room was read
    keys      the accounts' keys, as they were proven last
    brief     messages that disappear: they cannot be read a second time
    """

    names: dict[bytes, str] = {}
    read_ms: dict[bytes, int] = {}
    keys: dict[bytes, Known] = {}
    brief: dict[bytes, Said] = {}


class Happened(NamedTuple):
    """An event of `chat.private`, in a room as people write it."""

    room: str
    event: Event


class Identity(NamedTuple):
    """The identity of a device's owner; `seed` makes its chat key."""

    network: bytes
    account: bytes
    seed: bytes


class Keeper:
    """The runner of a private chat device: stores its state at `path`, and handles its traffic."""

    def __init__(self, path: Path, me: Identity, ask: Ask, traffic: Traffic) -> None:
        """`ask` is as of `Keys`. Errors: `DeviceDamaged`, OSError."""
        self._path = path
        self._me = me
        self._traffic = traffic
        self._notes = Notes()
        self.keys = Keys(self._notes.keys, ask)
        self.device = Device.create(*me, self.keys.authorize)
        if path.exists():
            self.device = self._load(path.read_bytes())
            self._notes = msgspec.msgpack.decode(self.device.notes, type=Notes)
            self.keys.known = self._notes.keys
            self._notes.names = _distinct(self._notes.names)
        self._lock = trio.Lock()
        self._sending = trio.Lock()
        self._outbox: deque[Outgoing] = deque()
        self._seen = SeenKeys(SEEN_ITEMS_MAX)
        self._whole: set[bytes] = set()  # rooms that were read from their beginning
        self._messages: dict[bytes, dict[bytes, Said]] = {}
        self._doubled: set[bytes] = set()  # groups for which that was reported
        self._listeners: set[Listener[Happened]] = set()
        self._listened = trio.Event()
        self._fault: ClientFault | None = None
        for message in self._notes.brief.values():
            self._messages.setdefault(message.group, {})[message.id] = message

    # ---- what others ask -----------------------------------------------------------------------

    def name(self, group: bytes) -> str:
        """A group as people write it."""
        return self._notes.names.get(group, "")

    @property
    def until_ms(self) -> int:
        """Until when this device may speak."""
        return self.keys.end(self._me.account, SigningKey(self._me.seed).public)

    async def said(self, groups: Collection[bytes]) -> list[Said]:
        """All that nodes keep of these groups, and what has not disappeared, by time.

        Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        for group in self.device.groups:
            for room in group.rooms if group.id in groups else ():
                if room not in self._whole:
                    shown, lately = await self._traffic.read(room, 0), now_ms() - READ_AGAIN_MS
                    await self.take([one for one in shown if one.time_ms < lately], is_news=False)
                    await self.take(shown)
                    self._whole.add(room)
        now = now_ms()
        found = [one for group in groups for one in self._messages.get(group, {}).values()]
        lasting = [one for one in found if not 0 < one.until_ms <= now]
        return sorted(map(self.read, lasting), key=lambda one: (one.time_ms, one.id))

    def read(self, message: Said) -> Said:
        """Somebody reads it: what disappears after reading has an end from now on."""
        if not message.read_ms:
            return message
        until_ms = min(message.until_ms, now_ms() + message.read_ms)
        message = replace(message, until_ms=until_ms, read_ms=0)
        self._keep(message)
        return message

    @contextmanager
    def listening(self) -> Iterator[Listener[Happened]]:
        """Listen to all events from now on."""
        listener: Listener[Happened] = Listener()
        if self._fault is not None:
            listener.end(self._fault)
        self._listeners.add(listener)
        self._listened.set()
        try:
            yield listener
        finally:
            self._listeners.discard(listener)

    # ---- what comes, and what is done ----------------------------------------------------------

    @asynccontextmanager
    async def changing(self) -> AsyncIterator[int]:
        """Have all stored that the body does with the device, then sent what there is to send.

        Errors: `RefusedByNode`; `NodeUnreachable` and the like: then it is sent once a node
            answers, as long as this program runs.
        """
        async with self._lock:
            yield now_ms()
            await self._store()
        await self._send()
        await self._meet()

    def send(self, outgoing: Iterable[Outgoing]) -> None:
        """To be called in the body of `changing`."""
        self._outbox.extend(outgoing)

    def read_again(self) -> None:
        """Have all rooms read from their beginning; to be called in the body of `changing`."""
        self._seen = SeenKeys(SEEN_ITEMS_MAX)
        self._whole.clear()
        self._notes.read_ms.clear()

    def said_here(self, message: Said) -> None:
        """This device said something, in the body of `changing`."""
        self._keep(message)
        self._notify([Happened(self.name(message.group), message)])

    async def leave(self, group: bytes) -> None:
        """Leave a group. Others hear it, or nothing has changed.

        Errors: `UnknownGroup`; `RefusedByNode`, `NodeUnreachable` and the like.
        """
        async with self._lock:
            without, now = self._load(self.device.to_bytes()), now_ms()
            for outgoing in without.leave(group, now):
                await self._traffic.send(outgoing, now)
            self.device = without
            await self._store()

    async def take(self, shown: Iterable[SealedView], *, is_news: bool = True) -> None:
        """Learn from sealed messages; what was made up, or is for others, is passed over."""
        events: list[Event] = []
        async with self._lock:
            rest = deque(one for one in shown if not self._seen.has(one.cid))
            if not rest:
                return
            while rest:
                learnt = await trio.to_thread.run_sync(self._learn, rest)
                for event in learnt:  # at once: what disappears cannot be read again
                    if isinstance(event, Said):
                        self._keep(event)
                events += learnt
                await self.keys.look_up()
            self._name_new()
            happened = [Happened(self.name(one.group), one) for one in events]
            for event in events:
                if isinstance(event, Invited):
                    self._accept(event)
            await self._store()
        if is_news:
            self._notify(happened)
        try:
            await self._send()
        except ClientFault as fault:
            log.warning("private_unsent", reason=fault.sentence)

    async def catch_up(self, rooms: Collection[bytes]) -> None:
        """Read what nodes have got for these rooms since the last time.

        Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        now, shown = now_ms(), []
        for room in rooms:
            since_ms = max(0, self._notes.read_ms.get(room, 0) - READ_AGAIN_MS)
            shown += await self._traffic.read(room, since_ms)
        for room in rooms:
            self._notes.read_ms[room] = now
        await self.take(sorted(shown, key=lambda one: one.time_ms))

    async def run(self) -> None:
        """Do the regular work and receive messages, until this is cancelled.

        A program that only sends a message and ends needs no lasting connection.
        """
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._tend)
            with trio.move_on_after(STAY_S):
                await self._listened.wait()
            self._fault = await self._traffic.listen(self.begin, self._read_gap, self._hear)
            for listener in self._listeners:
                listener.end(self._fault)

    async def begin(self) -> None:
        """Follow all rooms, and learn what was missed. Errors: those of `catch_up`."""
        await self._traffic.follow(self._rooms())
        await self.catch_up(self._rooms())
        await self._meet()

    async def _read_gap(self, rooms: list[bytes]) -> None:
        await self.catch_up(rooms)
        await self._meet()

    async def _hear(self, shown: list[SealedView]) -> None:
        await self.take(shown)
        await self._meet()

    async def _meet(self) -> None:
        """Follow and read rooms that the device did not know before."""
        await self._traffic.follow(self._rooms())  # another task may have read a new one already
        while fresh := [room for room in self._rooms() if room not in self._notes.read_ms]:
            await self._traffic.follow(fresh)
            await self.catch_up(fresh)

    async def _tend(self) -> None:
        """The work that a device has every minute."""
        while True:
            await trio.sleep(TEND_S)
            try:
                await self.keys.renew({who for one in self.device.groups for who in one.members})
                quiet = [one for one in self._rooms() if not self._traffic.is_followed(one)]
                await self.catch_up(quiet)
                async with self.changing():
                    pass
            except ClientFault as fault:
                log.warning("private_untended", reason=fault.sentence)

    def _notify(self, happened: Iterable[Happened]) -> None:
        for one in happened:
            if isinstance(one.event, Doubled):
                if one.event.group in self._doubled:
                    continue
                self._doubled.add(one.event.group)
            for listener in self._listeners:
                listener.tell(one)

    def _rooms(self) -> list[bytes]:
        """Those in which groups talk now and the inbox, then where they talked before."""
        before = [room for group in self.device.groups for room in group.rooms[:-1]]
        return sorted(self.device.rooms, key=lambda room: (room in before, room))

    def _learn(self, rest: deque[SealedView]) -> list[Event]:
        """Learn from messages, the first ones first, until somebody's keys are to be looked up."""
        events: list[Event] = []
        while rest:
            shown = rest[0]
            try:
                admitted = admit_sealed(bytes.fromhex(shown.signed[2:]), self._me.network)
                events += self.device.receive(admitted, now_ms())
            except KeyNotAuthorized:
                if self.keys.is_due:
                    break
            except (ChatFault, ValueError) as error:
                log.debug("private_refused", cid=shown.cid, reason=str(error))
            self._seen.add(rest.popleft().cid)
        return events

    def _keep(self, message: Said) -> None:
        """Have it at hand."""
        if isinstance(message.body, Passing):
            return
        kept = self._messages.setdefault(message.group, {})
        kept[message.id] = message
        if message.until_ms:
            self._notes.brief[message.id] = message
        while len(kept) > SAID_ITEMS_MAX:
            del kept[next(iter(kept))]

    def _accept(self, invited: Invited) -> None:
        """Accept an invitation to direct messages from an account that this device has invited as
        well.
        """
        room = self.name(invited.group)
        if not invited.name and room in {self.name(group.id) for group in self.device.groups}:
            self.device.join(invited.group, now_ms())

    # ---- the file and the nodes ----------------------------------------------------------------

    async def _store(self) -> None:
        """Put on the disk all that is known, with what there is to do now taken as done."""
        now = now_ms()
        self._outbox.extend(self.device.tend(now))
        self._name_new()
        self._forget(now)
        self.device.notes = msgspec.msgpack.encode(self._notes)
        await trio.to_thread.run_sync(self._write)

    def _write(self) -> None:
        replace_file(self._path, self.device.to_bytes(), mode=_MODE)

    def _load(self, data: bytes) -> Device:
        """Load this device's state from its stored bytes.

        Errors: `DeviceDamaged`.
        """
        return Device.from_bytes(*self._me, self.keys.authorize, data)

    async def _send(self) -> None:
        """Send the waiting messages in their order. If nodes are too busy, a message waits until it
        expires.
        """
        refused = None
        async with self._sending:
            while self._outbox:
                now, until_ms = now_ms(), self._outbox[0].until_ms
                try:
                    if not 0 < until_ms <= now:
                        await self._traffic.send(self._outbox[0], now)
                except RefusedByNode as fault:
                    if fault.status == _TOO_MANY:
                        raise
                    refused = fault
                self._outbox.popleft()
        if refused is not None:
            raise refused

    def _name_new(self) -> None:
        """Give names to groups and invitations that have none."""
        me, device, names = self._me.account, self.device, self._notes.names
        called = {one.group: (one.name, one.account) for one in device.invitations}
        for group in device.groups:
            other = next((account for account in group.members if account != me), me)
            called[group.id] = group.name, other
        for found, (name, other) in called.items():
            if found not in names:
                names[found] = _free(room_called(name), names) if name else f"@0x{other.hex()}"

    def _forget(self, now: int) -> None:
        """Forget what has disappeared, and all of groups that there are no more."""
        device, notes = self.device, self._notes
        known = {one.id for one in device.groups} | {one.group for one in device.invitations}
        for gone in notes.names.keys() - known:
            del notes.names[gone]
            self._messages.pop(gone, None)
        for message in list(notes.brief.values()):
            if message.until_ms <= now or message.group not in known:
                del notes.brief[message.id]
                self._messages.get(message.group, {}).pop(message.id, None)


def room_called(name: str) -> str:
    """The room of a group: names that look the same are one, however they are spelled."""
    return "+" + composed(harmless(name))


def _distinct(names: dict[bytes, str]) -> dict[bytes, str]:
    """Names as `room_called` gives them, also those that an earlier release has stored."""
    found: dict[bytes, str] = {}
    for group, room in names.items():
        is_named = room.startswith("+")
        found[group] = _free(room_called(room[1:]), found) if is_named else room
    return found


def _free(room: str, names: dict[bytes, str]) -> str:
    """`room`, or with a number behind it where another one is called so."""
    taken, number, free = set(names.values()), 1, room
    while free in taken:
        number += 1
        free = f"{room}-{number}"
    return free


@asynccontextmanager
async def open_keeper(
    path: Path, me: Identity, ask: Ask, traffic: Traffic
) -> AsyncIterator[Keeper]:
    """The device with the file at `path`, which is made when there is none, with all news.

    Errors: `DeviceInUse`, `DeviceDamaged`, `KeyNotAuthorized`, `NodeUnreachable`, OSError.
    """
    lock = FileLock(path, DeviceInUse)
    try:
        keeper = Keeper(path, me, ask, traffic)
        if keeper.until_ms < now_ms() + SOON_MS:
            await keeper.keys.learn(me.account)
        if keeper.until_ms <= now_ms():
            raise KeyNotAuthorized(
                "this wallet's trading key may not chat; authorize it with: outcry wallet authorize"
            )
        await keeper.begin()
        async with beside(keeper.run):
            yield keeper
    finally:
        lock.release()
