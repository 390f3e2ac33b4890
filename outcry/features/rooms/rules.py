"""Community rooms: which there are, whose they are, and who looks after them.

    rooms.act(ActionContext(account, SetRoom("lounge", "Hello", 0, 0, []), source, position))
    rooms.leave(account, source)                              # when an account is closed

What is said there never comes here. But every validator keeps it, so there is a limited number of
rooms, and the owner puts down a bond in the stake token. It is reserved while the room is open, and
comes back whole. Where there are no stakes there are no community rooms.

In the chat `lounge` is called `#lounge`: the rooms of markets have their symbols for names.
"""

from collections import Counter
from dataclasses import dataclass
from typing import Final

from msgspec import structs

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.faults import NoStaking
from outcry.features.names.types import NotMainAccount
from outcry.features.rooms.types import (
    CloseRoom,
    NotYourRoom,
    RoomClosed,
    RoomSet,
    RoomsFull,
    SetRoom,
)
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

ROOMS_ITEMS_MAX: Final = 200  # one more: RoomsFull
BOND_RATIO: Final = 10  # the smallest stake is worth the bonds of so many rooms


def chat_name(room: str) -> str:
    """What a community room is called in the chat."""
    return f"#{room}"


def bond_units(stake_min: int) -> int:
    """What a room takes where a validator needs this many units, rounded up."""
    return -(-stake_min // BOND_RATIO)


@dataclass(slots=True, eq=False)
class Room:
    """A room that `account` opened at block time `since_ms`, with its last `request`."""

    account: Account
    since_ms: int
    request: SetRoom


class RoomsRecord(Record):
    """The stored state of `Rooms`: for each open room, the oldest first, the index of the account
    that owns it, since when, and its last request."""

    rooms: list[tuple[Unsigned, Unsigned, SetRoom]]


class Rooms(Feature):
    """All open community rooms.

    `bond` units of the stake token are reserved for each; it is 0 where there can be none.
    """

    actions = (SetRoom, CloseRoom)
    form = Form("rooms", 1, RoomsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        staking = context.get(Staking)
        self._token = 0 if staking is None else staking.token
        self.bond = 0 if staking is None else bond_units(staking.stake_min)
        self._open: dict[str, Room] = {}

    def __len__(self) -> int:
        return len(self._open)

    def get(self, name: str) -> Room | None:
        """The open room of this name."""
        return self._open.get(name)

    def all(self) -> list[Room]:
        """The oldest first."""
        return list(self._open.values())

    def act(self, request: ActionContext) -> None:
        """Carry out a `SetRoom` or a `CloseRoom`.

        Errors: `NoStaking`, `NotMainAccount`, and those of the action's own handler; then nothing
            changed.
        """
        action = request.action
        if not self.bond:
            raise NoStaking
        if request.account.number:
            raise NotMainAccount("a subaccount cannot have rooms; send this from the main account")
        if isinstance(action, SetRoom):
            self._set(request, action)
        else:
            assert isinstance(action, CloseRoom)
            self._close(self._own(request.account, action.name), request.source)

    def _set(self, request: ActionContext, action: SetRoom) -> None:
        """Open a room, or change one.

        From: an envelope of a main account with the scopes TRANSFER and CHAT.
        Checks: it is the account's own, or there is none of this name; then room, and funds.
        Effects: `RoomSet`; the bond of a new one is reserved.
        Errors: `NotYourRoom`, `RoomsFull`, `InsufficientFunds`.
        """
        account = request.account
        action = structs.replace(action, moderators=sorted(set(action.moderators)))
        if action.name in self._open:
            room = self._own(account, action.name)
            room.request = action
        else:
            self._reserve(account)
            room = self._open[action.name] = Room(account, self.context.time_ms, action)
        like = action.name, action.about, action.slow_ms, action.keep_hours, action.moderators
        self.context.engine.emit(
            RoomSet(request.source, account.address, *like, room.since_ms, self.bond)
        )

    def _own(self, account: Account, name: str) -> Room:
        """Return the account's room with this name.

        Errors: `NotYourRoom`.
        """
        room = self._open.get(name)
        if room is None or room.account is not account:
            raise NotYourRoom(f"#{name} is not a room of this account; {NotYourRoom.advice}")
        return room

    def _reserve(self, account: Account) -> None:
        """Reserve the bond for a new room.

        Errors: `RoomsFull`, `InsufficientFunds`.
        """
        if len(self._open) >= ROOMS_ITEMS_MAX:
            raise RoomsFull(f"{ROOMS_ITEMS_MAX} rooms are open; {RoomsFull.advice}")
        self.context.money.check_free(account, self._token, self.bond, "the bond of a room")
        self.context.money.reserve(account, self._token, self.bond)

    def _close(self, room: Room, source: bytes) -> None:
        """Let a room end, and free its bond. Effects: `RoomClosed`."""
        del self._open[room.request.name]
        self.context.money.release(room.account, self._token, self.bond)
        self.context.engine.emit(RoomClosed(source, room.account.address, room.request.name))

    def leave(self, account: Account, source: bytes) -> None:
        """Let all rooms of an account end. Effects: `RoomClosed` for each."""
        self.context.engine.meter.look(len(self._open))
        for room in self.all():
            if room.account is account:
                self._close(room, source)

    def bonds(self) -> Counter[tuple[Account, int]]:
        """The units that are reserved for rooms, by account and token."""
        found: Counter[tuple[Account, int]] = Counter()
        for room in self._open.values():
            found[room.account, self._token] += self.bond
        return found

    def record(self) -> RoomsRecord:
        return RoomsRecord(
            [(item.account.index, item.since_ms, item.request) for item in self.all()]
        )

    def restore(self, record: RoomsRecord) -> None:
        accounts = self.context.accounts.by_index
        for index, since_ms, request in record.rooms:
            self._open[request.name] = Room(accounts[index], since_ms, request)
