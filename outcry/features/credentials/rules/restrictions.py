"""Markets and community rooms that require a claim, from their opening to their end.

A market asks for the claim when an action comes in. An order that it has accepted goes on after the
claim's end, also one that waits for a price or a time: a stop-loss must not fail in silence.

In a market, orders, offers, conversions, new liquidity, rewards and cover need the claim, while
cancelling and taking money out do not. In a room, only writing does, and moderators are exempt.
"""

from dataclasses import replace
from functools import partial

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.actions import Action, Cancel, CancelAll, CancelClient, MarketId
from outcry.features.amm.types.actions import SetCover
from outcry.features.credentials.rules.feature import Credentials
from outcry.features.credentials.types.actions import OpenRestrictedMarket, OpenRestrictedRoom
from outcry.features.credentials.types.errors import RoomExists
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.listings.types import CloseMarket
from outcry.features.rooms.rules import Room, Rooms
from outcry.primitives.codec import Record
from outcry.primitives.sections import Form

ACCESS_WORK = 4  # for checking an account's claims in a restricted market


class RestrictionsRecord(Record):
    """The stored `Restrictions`."""

    markets: list[tuple[MarketId, ClaimRequirement]]
    rooms: list[tuple[str, ClaimRequirement]]


class Restrictions(StakedFeature):
    """The feature for the requirements of `markets` and rooms."""

    actions = (OpenRestrictedMarket, OpenRestrictedRoom)
    form = Form("restrictions", 1, RestrictionsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._credentials, self._open_rooms = context.the(Credentials), context.the(Rooms)
        self.markets: dict[int, ClaimRequirement] = {}
        self._rooms: dict[Room, ClaimRequirement] = {}  # a later room of its name inherits nothing

    def of_room(self, name: str) -> ClaimRequirement | None:
        """The requirement of an open community room."""
        room = self._open_rooms.get(name)
        return None if room is None else self._rooms.get(room)

    def rooms(self) -> dict[str, ClaimRequirement]:
        """The requirements of all open rooms, by name."""
        rooms = self._open_rooms.all()
        return {room.request.name: self._rooms[room] for room in rooms if room in self._rooms}

    def act(self, request: ActionContext) -> None:
        """Open a market or a room. Errors: `UnknownIssuer`, `RoomExists`, those of the opening."""
        action = request.action
        assert isinstance(action, OpenRestrictedMarket | OpenRestrictedRoom)
        for issuer in action.requirement.issuers:
            self._credentials.check_issuer(issuer)
        if isinstance(action, OpenRestrictedRoom) and self._open_rooms.get(action.opening.name):
            raise RoomExists(f"#{action.opening.name} is already open; {RoomExists.advice}")
        self.context.act(replace(request, action=action.opening))
        if isinstance(action, OpenRestrictedRoom):
            self._restrict_rooms(self.rooms() | {action.opening.name: action.requirement})
        else:
            self._restrict_market(len(self.context.markets) - 1, action.requirement)

    def _restrict_rooms(self, required: dict[str, ClaimRequirement]) -> None:
        rooms = {room.request.name: room for room in self._open_rooms.all()}
        self.context.engine.meter.look(2 * len(rooms))
        self._rooms = {rooms[name]: requirement for name, requirement in required.items()}

    def _restrict_market(self, market: int, required: ClaimRequirement) -> None:
        self.markets[market] = required
        self.context.restricted[market] = partial(self._check, required)

    def _check(self, required: ClaimRequirement, account: Account, action: Action) -> None:
        """Check an action that names a restricted market. Errors: `ClaimMissing`."""
        match action:
            case Cancel() | CancelClient() | CancelAll() | CloseMarket() | SetCover(units=0):
                return
        self.context.engine.meter.add(ACCESS_WORK)
        self._credentials.check(account, required)

    def record(self) -> RestrictionsRecord:
        return RestrictionsRecord(list(self.markets.items()), list(self.rooms().items()))

    def restore(self, record: RestrictionsRecord) -> None:
        for market, required in record.markets:
            self._restrict_market(market, required)
        self._restrict_rooms(dict(record.rooms))
