"""People with devices, and a network that has everything that was ever sent.

What goes out is neither stamped nor signed by its room: a stamp takes a while, and only nodes ask
for it. Tests choose what reaches whom, in which order, and how often.
"""

from collections.abc import Iterable
from copy import deepcopy

import msgspec

from outcry.chat.bodies import Say
from outcry.chat.faults import ChatFault
from outcry.chat.private import Device, Event, Invited, Moved, Outgoing, Said
from outcry.chat.sealed import AdmittedSealed, Sealed
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of

NETWORK = b"n" * 32
START_MS = 1_800_000_000_000
MINUTE_MS = 60_000
DAY_MS = 86_400_000


class World:
    """The clock, the chain's list of keys, and all messages in the order of their sending."""

    def __init__(self) -> None:
        self.now_ms = START_MS
        self.sent: list[AdmittedSealed] = []
        self.lost: set[int] = set()  # places of messages that nobody gets any more
        self.phones: list[Phone] = []
        self._keys: dict[tuple[bytes, bytes], float] = {}  # (account, key): authorised until

    def phone(self, name: str, number: int = 1) -> "Phone":
        """A new device of the account called `name`."""
        phone = Phone(self, name, number)
        self.allow(phone.account, phone.key)
        self.phones.append(phone)
        return phone

    def allow(self, account: bytes, key: bytes) -> None:
        """Give a key to an account."""
        self._keys[account, key] = float("inf")

    def authorize(self, account: bytes, key: bytes, time_ms: int) -> bool:
        """What the chain says."""
        return time_ms < self._keys.get((account, key), 0)

    def revoke(self, phone: "Phone") -> None:
        """Take the key of a device, from now on."""
        self._keys[phone.account, phone.key] = self.now_ms

    def send(self, outgoing: Iterable[Outgoing]) -> None:
        """Give messages to the network."""
        for one in outgoing:
            sealed = Sealed(
                NETWORK, one.room.public, self.now_ms, one.until_ms, one.payload, 0, bytes(64)
            )
            self.sent.append(AdmittedSealed(cid_of(codec.encode(sealed)), sealed, b""))

    def settle(self, *, pauses_ms: Iterable[int] = (0,)) -> None:
        """Deliver all that is not lost, in order, until nobody has anything to say or to do."""
        for pause_ms in pauses_ms:
            self.now_ms += pause_ms
            before = -1
            while before != len(self.sent):
                before = len(self.sent)
                self.now_ms += 1
                for phone in self.phones:
                    phone.catch_up()
                    phone.tend()

    def betray(self, group: bytes) -> None:
        """A traitor tells everybody who ever was in a group all of its rooms."""
        inside = [one for one in self.phones if one.members(group)]
        memories = [phone.device._memory.groups[group] for phone in inside]
        rooms = {room.id: room for memory in memories for room in memory.rooms}
        for memory in memories:
            memory.rooms = sorted(map(deepcopy, rooms.values()), key=lambda room: room.place)
        for phone in inside:
            phone.read_again()
            phone.catch_up()


class Phone:
    """A device with its owner, who accepts every invitation and remembers what he read."""

    def __init__(self, world: World, name: str, number: int = 1) -> None:
        self.world = world
        self.name = f"{name}{number}"
        self.account = name.encode().ljust(20, b".")
        self.seed = self.name.encode().ljust(32, b".")
        self.key = SigningKey(self.seed).public
        self.device = Device.create(NETWORK, self.account, self.seed, world.authorize)
        self.events: list[Event] = []
        self.faults: list[ChatFault] = []
        self._read: set[int] = set()

    def __repr__(self) -> str:
        return self.name

    # ---- what it does -------------------------------------------------------------------------

    def found(self, name: str = "friends") -> bytes:
        group = self.device.found(name, self.world.now_ms)
        self.tend()
        return group

    def invite(self, group: bytes, *phones: "Phone") -> None:
        for phone in phones:
            self.device.invite(group, phone.account, [phone.key], self.world.now_ms)
        self.tend()

    def remove(self, group: bytes, phone: "Phone") -> None:
        self.device.remove(group, phone.account)
        self.tend()

    def leave(self, group: bytes) -> None:
        self.world.send(self.device.leave(group, self.world.now_ms))

    def say(self, group: bytes, text: str, *, until_ms: int = 0, read_ms: int = 0) -> Said:
        self.world.now_ms += 1
        said, outgoing = self.device.say(
            group, Say(text), self.world.now_ms, until_ms=until_ms, read_ms=read_ms
        )
        self.world.send(outgoing)
        return said

    def tend(self) -> None:
        self.world.send(self.device.tend(self.world.now_ms))

    def restart(self) -> None:
        """Be nothing but the bytes that it stored."""
        self.restart_from(self.device.to_bytes())

    def restart_from(self, data: bytes) -> None:
        """Be what it was when it stored these bytes."""
        authorize = self.world.authorize
        self.device = Device.from_bytes(NETWORK, self.account, self.seed, authorize, data)

    # ---- what it gets -------------------------------------------------------------------------

    def receive(self, place: int) -> list[Event]:
        """Get the message at a place of what was sent, perhaps again."""
        if place in self.world.lost:
            return []
        self._read.add(place)
        try:
            events = self.device.receive(self.world.sent[place], self.world.now_ms)
        except ChatFault as fault:
            self.faults.append(fault)
            return []
        self.events += events
        for event in events:
            if isinstance(event, Invited):
                self.device.join(event.group, self.world.now_ms)
            if isinstance(event, Invited | Moved):
                self.read_again()  # there is another room
        return events

    def read_again(self) -> None:
        self._read.clear()

    def unread(self) -> list[int]:
        return [place for place in range(len(self.world.sent)) if place not in self._read]

    def catch_up(self) -> None:
        """Get all that it has not yet, in order."""
        while places := [place for place in self.unread() if place not in self.world.lost]:
            self.receive(places[0])

    # ---- what its owner sees ------------------------------------------------------------------

    def heard(self) -> dict[bytes, Said]:
        """All that it was ever told, by id."""
        return {event.id: event for event in self.events if isinstance(event, Said)}

    def texts(self) -> list[str]:
        """What was said, by when it was said."""
        said = sorted(self.heard().values(), key=lambda one: (one.time_ms, one.id))
        return [one.body.text for one in said if isinstance(one.body, Say)]

    def members(self, group: bytes) -> set[bytes]:
        found = [one for one in self.device.groups if one.id == group]
        return set(found[0].members) if found else set()

    def since_ms(self, group: bytes) -> int:
        """From when on it belongs, as its first invitation says."""
        return self.device._memory.groups[group].since_ms


def changed(admitted: AdmittedSealed, **fields: object) -> AdmittedSealed:
    """The same message with other fields."""
    return AdmittedSealed(b"", msgspec.structs.replace(admitted.sealed, **fields), b"")
