"""Chat permissions from the committed chain: who may post in a room, and who moderates it."""

from collections import OrderedDict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Final

from outcry.chat import LANES, Message, RoomRules
from outcry.chat.admission import Spoken
from outcry.chat.discussions import DISCUSSIONS_LANE, DiscussionState
from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope
from outcry.exchange.types.genesis import Market
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.text.intervals import HOUR_MS
from outcry.storage import Index, KeyRow, RoomRow

POSTS_PER_MINUTE: Final = 6  # of an account whose owner never traded and has no stake
POSTS_PER_MINUTE_KNOWN: Final = 30  # of others
MARKET_ROOMS_ITEMS_MAX: Final = 256  # later spot markets have no rooms: it has room for others
KEYS_ITEMS_MAX: Final = 10_000  # remembered; of what was used longest ago the index is asked again
_CHAT: Final = int(Scope.CHAT)  # the operators of flags are slow


def market_rooms(markets: Sequence[Market], first: int = 0) -> list[str]:
    """The rooms of the markets from number `first` on. The few perpetual ones always have one,
    however many markets people had opened before."""
    return [
        market.symbol
        for number, market in enumerate(markets[first:], first)
        if number < MARKET_ROOMS_ITEMS_MAX or market.is_perpetual
    ]


class Speakers:
    """The `Authority` of a node's rooms. Safe to ask from any thread, from one at a time."""

    def __init__(self, index: Index, exchange: Exchange, markets: Iterable[str]) -> None:
        self.history_factor: Callable[[bytes], int] = lambda _owner: 1
        """The `RoomRules.history` of an owner's community rooms."""
        self._owners: dict[str, bytes] = {}
        self._index = index
        self._exchange = exchange
        self._rules = dict.fromkeys((*markets, *LANES), RoomRules())
        self._markets = 0  # whose rooms were opened
        self._newest: OrderedDict[tuple[bytes, bytes], KeyRow] = OrderedDict()
        self.restriction: Callable[[str, bytes, int], str] | None = None
        """Answers `missing_claim`; set by the feature that restricts rooms."""
        self.screen: Callable[[Message], bool] = lambda _message: False
        """Answers `hides`; set by the feature that has discussions."""
        self._discussions: list[Callable[[str], DiscussionState]] = []

    @property
    def rooms(self) -> tuple[str, ...]:
        """All rooms that there are: those of markets first, then the lanes of private ones."""
        return tuple(self._rules)

    def follow(self, changes: Iterable[RoomRow]) -> bool:
        """What a block did to community rooms, and to markets; whether there are others now."""
        before = len(self._rules)
        for room in market_rooms(self._exchange.markets, self._markets):
            self._rules.setdefault(room, RoomRules())
        self._markets = len(self._exchange.markets)
        changes = list(changes)
        for row in changes:
            if row.owner:
                self._rules[row.room], self._owners[row.room] = _rules(row), row.owner
            else:
                self._rules.pop(row.room, None)
                self._owners.pop(row.room, None)
        return bool(changes) or len(self._rules) > before

    def host_discussions(self, state_of: Callable[[str], DiscussionState]) -> None:
        """Have the discussions that `state_of` knows. Call it before the chat is opened."""
        self._discussions.append(state_of)
        self._rules[DISCUSSIONS_LANE] = RoomRules()

    def discussion_state(self, room: str) -> DiscussionState:
        """See `Authority.discussion_state`."""
        for state_of in self._discussions:
            if (state := state_of(room)) != "unknown":
                return state
        return "unknown"

    def hides(self, message: Spoken) -> bool:
        """See `Authority.hides`."""
        return isinstance(message, Message) and self.screen(message)

    def rules(self, room: str) -> RoomRules:
        """See `Authority.rules`."""
        rules, owner = self._rules.get(room, RoomRules()), self._owners.get(room)
        return replace(rules, history=self.history_factor(owner)) if owner else rules

    def may_speak(self, account: bytes, key: bytes, time_ms: int) -> bool:
        """See `Authority.may_speak`."""
        row = self._newest_of(account, key)
        if row is not None and time_ms < row.time_ms:
            row = self._index.key_at(account, key, time_ms)
        return row is not None and bool(row.scope & _CHAT) and time_ms <= row.expires_ms

    def _newest_of(self, account: bytes, key: bytes) -> KeyRow | None:
        """What the owner said last of a key."""
        row = self._newest.pop((account, key), None) or self._index.key_at(account, key, AMOUNT_MAX)
        if row is not None:
            self._newest[account, key] = row
            if len(self._newest) > KEYS_ITEMS_MAX:
                self._newest.popitem(last=False)
        return row

    def missing_claim(self, room: str, account: bytes, time_ms: int) -> str:
        """See `Authority.missing_claim`."""
        return "" if self.restriction is None else self.restriction(room, account, time_ms)

    def look_again(self, account: bytes, key: bytes) -> None:
        """See `Authority.look_again`."""
        self._newest.pop((account, key), None)

    def may_decide(self, room: str, account: bytes, time_ms: int) -> bool:
        """See `Authority.may_decide`. Rooms of markets have nobody who could."""
        return bool(self._index.role_at(room, account, time_ms))

    def allowance(self, account: bytes) -> tuple[bytes, int]:
        """See `Authority.allowance`."""
        found = self._exchange.accounts.get(account)
        if found is None:
            return account, 0
        known = self._exchange.has_standing(account)
        return found.owner.address, POSTS_PER_MINUTE_KNOWN if known else POSTS_PER_MINUTE


def _rules(room: RoomRow) -> RoomRules:
    return RoomRules(room.since_ms, room.slow_ms, room.keep_hours * HOUR_MS)
