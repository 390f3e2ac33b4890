"""The events of private groups, for user interfaces. Groups and messages are named by ids."""

from dataclasses import dataclass

from outcry.chat.bodies import PrivateBody


@dataclass(frozen=True, slots=True)
class Invited:
    """The event that `account` has invited this device to a group; `Device.join` accepts."""

    group: bytes
    name: str
    account: bytes


@dataclass(frozen=True, slots=True)
class Moved:
    """The event that a group uses or used another room: feed the device what nodes keep of it."""

    group: bytes
    room: bytes


@dataclass(frozen=True, slots=True)
class Joined:
    """The event that an account's first device has joined a group."""

    group: bytes
    account: bytes


@dataclass(frozen=True, slots=True)
class Left:
    """An account's own departure. If it is this device's own, the group is forgotten here, too."""

    group: bytes
    account: bytes


@dataclass(frozen=True, slots=True)
class Removed:
    """The event that a group's owner has removed an account."""

    group: bytes
    account: bytes


@dataclass(frozen=True, slots=True)
class Said:
    """A group message. The same message may be delivered again: then all of this is the same.

    `heads` are the messages that the author had seen. A device that lacks one of them for long does
    not get everything from its node. Delete what it says at `until_ms`, unless that is 0, and
    `read_ms` after somebody read it, unless that is 0.
    """

    group: bytes
    id: bytes
    account: bytes
    key: bytes
    time_ms: int
    until_ms: int
    read_ms: int
    heads: tuple[bytes, ...]
    body: PrivateBody


@dataclass(frozen=True, slots=True)
class Undecryptable:
    """The event that a message's keys are missing. If they do, `Said` follows with the same id."""

    group: bytes
    id: bytes


@dataclass(frozen=True, slots=True)
class Doubled:
    """The event that another program uses this device's chat key in a group, or has since this one
    stored its state. Each of them misses what is sent to the other."""

    group: bytes


Event = Invited | Moved | Joined | Left | Removed | Said | Undecryptable | Doubled
