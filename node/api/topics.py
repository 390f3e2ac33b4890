"""The message types of WebSocket streams, and the topics that can be subscribed to.

{"op": "subscribe", "channel": "book", "market": "BTC-USD", "id": 1}
{"type": "snapshot", "channel": "book", "market": "BTC-USD", "id": 1, "sequence": 0, ...}
{"type": "update", "channel": "book", "market": "BTC-USD", "sequence": 1, ...}
"""

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal, NamedTuple

import msgspec

from outcry.answers.account_events import AccountSnapshot, AccountUpdate
from outcry.answers.blocks import BlocksData
from outcry.answers.chat import ChatData, SealedData
from outcry.answers.markets import (
    BookData,
    CandlesData,
    GaplessCandlesData,
    Interval,
    StatisticsView,
    TradesData,
)
from outcry.answers.node import Refusal
from outcry.answers.orders import EnvelopeStatus, Result
from outcry.answers.parameters import GivenHex, GivenHex20, GivenSymbol
from outcry.answers.sign_in import TOKEN_CHARS_MAX
from outcry.answers.texts import Hex20, Number
from outcry.chat import ChatService
from outcry.exchange import Exchange
from outcry.exchange.types.actions import PRICE_TICKS_MAX
from outcry.features.parts.api import ApiPart
from outcry.node.api.channels.topic_kind import TopicKind
from outcry.node.faults import BadRequest
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.text.wording import suggestion

SUBMIT_ITEMS_MAX: Final = 64  # more envelopes in one message: refused with E401
ID_CHARS_MAX: Final = 64  # longer ids of requests: refused with E401
BOOK_INTERVAL: Final = "100ms"  # the only one of a book
_GROUP: Final = re.compile("([1-9]|25)0*")  # few, so that streams share their grouped books

RoomOrKey = Annotated[
    str,
    msgspec.Meta(
        pattern="^(#?[A-Za-z0-9-]{1,24}|0x[0-9a-fA-F]{64})$",
        description="the name of a room, or the key of a private one",
    ),
]
RequestId = (
    Annotated[int, msgspec.Meta(ge=-(2**63), le=2**63 - 1)]
    | Annotated[str, msgspec.Meta(max_length=ID_CHARS_MAX)]
    | None
)

TOPICS: Final[Mapping[str, TopicKind]] = {
    "book": TopicKind(
        ("market", "group", "interval"),
        data=(BookData,),
        about="The best 100 levels of each side, then those that change; a size of 0 removes one. "
        "`group` merges levels as the route does, with at most 20 updates a second. It is one "
        "digit or 25, and any zeros after it. With the `interval` 100ms, an update has all changes "
        "since the last one, and the snapshot is the book of the last such update.",
    ),
    "trades": TopicKind(
        ("market",),
        data=(TradesData,),
        about="The newest 100 trades, newest first. Then new trades, oldest first.",
    ),
    "candles": TopicKind(
        ("market", "interval"),
        data=(CandlesData,),
        about="The newest 500 candles, of 1m by default. Then the last two, which replace yours "
        "with the same start.",
    ),
    "gapless_candles": TopicKind(
        ("market", "interval"),
        data=(GaplessCandlesData,),
        about="The newest 500 gapless candles. After a trade or a close, the `current` one and "
        "those that have `closed` since. The first update may repeat some of the snapshot.",
    ),
    "statistics": TopicKind(
        ("market",),
        data=(StatisticsView,),
        about="The last 24 hours, and the whole again at most once a second.",
    ),
    "account": TopicKind(
        ("account",),
        data=(AccountSnapshot, AccountUpdate),
        about="The account at this address, its orders, and the first page of its private offers. "
        "Then the events of each block, with the balances after it.",
    ),
    "chat": TopicKind(
        ("room",),
        data=(ChatData,),
        about="The newest 50 messages of a room, such as XOM-USD or #lounge. Then new messages, "
        "oldest first.",
    ),
    "private": TopicKind(
        ("room",),
        data=(SealedData,),
        about="New encrypted messages of the private room with this key of 32 bytes in hex. The "
        "snapshot is empty; `GET /v1/private/{room}` has the history.",
    ),
    "blocks": TopicKind(
        (),
        data=(BlocksData,),
        about="The newest 10 blocks, then each new one with the outcomes of its transactions. All "
        "up to the height `committed` is on the EVM chain, and cannot be reverted up to `final`.",
    ),
    **dict(ApiPart.gather(lambda part: part.topics)),
}
"""The kind of each channel's topics."""

if TYPE_CHECKING:
    ChannelName = str
else:
    ChannelName = Literal[*TOPICS]


class _Named(msgspec.Struct, frozen=True, forbid_unknown_fields=True, tag_field="op"):
    channel: ChannelName
    market: GivenSymbol | None = None
    interval: Literal[Interval, "100ms"] | None = None
    account: GivenHex20 | None = None
    room: RoomOrKey | None = None
    id: RequestId = None
    group: Annotated[int, msgspec.Meta(ge=1, le=PRICE_TICKS_MAX)] | None = None


class Subscribe(_Named, frozen=True, forbid_unknown_fields=True, tag_field="op", tag="subscribe"):
    """A request to subscribe: a snapshot follows, then numbered updates."""


class Unsubscribe(
    _Named, frozen=True, forbid_unknown_fields=True, tag_field="op", tag="unsubscribe"
):
    """End a subscription; name it as before."""


class Ping(msgspec.Struct, frozen=True, forbid_unknown_fields=True, tag_field="op", tag="ping"):
    """Ask for a pong."""

    id: RequestId = None


class Submit(msgspec.Struct, frozen=True, forbid_unknown_fields=True, tag_field="op", tag="submit"):
    """Take envelopes, as POST /v1/envelopes does."""

    envelopes: Annotated[list[GivenHex], msgspec.Meta(min_length=1, max_length=SUBMIT_ITEMS_MAX)]
    id: RequestId = None


class SignIn(
    msgspec.Struct, frozen=True, forbid_unknown_fields=True, tag_field="op", tag="sign_in"
):
    """Count this stream's envelopes for the owner of a token from POST /v1/sign-in."""

    token: Annotated[str, msgspec.Meta(max_length=TOKEN_CHARS_MAX)]
    id: RequestId = None


Request = Subscribe | Unsubscribe | Ping | Submit | SignIn


class _Identified(msgspec.Struct):
    id: RequestId = None


def id_of(message: str | None) -> RequestId:
    """The id of a message that may be no valid request; None if it has none."""
    try:
        return msgspec.json.decode(message or "{}", type=_Identified).id
    except (*UNDECODABLE, UnicodeEncodeError):
        return None


class Topic(NamedTuple):
    """One thing to subscribe to; two requests for the same thing are equal."""

    channel: str
    market: str | None = None
    interval: str | None = None
    account: str | None = None
    room: str | None = None
    group: int | None = None

    def fields(self) -> dict[str, Any]:
        """What names it, for messages."""
        return {name: value for name, value in self._asdict().items() if value is not None}


def topic_of(request: _Named, exchange: Exchange, chat: ChatService) -> Topic:
    """What a request names. Errors: `BadRequest`, and those of `find_market`."""
    wanted, find_market, *_ = TOPICS[request.channel]
    given: dict[str, Any] = {
        name: getattr(request, name)
        for name in ("market", "interval", "account", "room", "group")
        if getattr(request, name) is not None
    }
    if "interval" in wanted and request.channel != "book":
        given.setdefault("interval", "1m")
    if not set(wanted) - {"group", "interval"} <= set(given) <= set(wanted):
        needed = ", ".join(wanted) or "none"
        raise BadRequest(
            f"the fields of channel {request.channel} are: {needed}; name these and no others"
        )
    if request.channel == "book" and request.interval not in (None, BOOK_INTERVAL):
        raise BadRequest(
            f"a book has no interval of {request.interval}; use {BOOK_INTERVAL}, or leave it out"
        )
    if request.channel != "book" and request.interval == BOOK_INTERVAL:
        raise BadRequest(f"only a book has the interval {BOOK_INTERVAL}; use 1m or a longer one")
    if request.group is not None and not _GROUP.fullmatch(str(request.group)):
        raise BadRequest(
            f"a stream has no group of {request.group} ticks; use one digit or 25, and any zeros "
            "after it, such as 5, 25 or 1000"
        )
    if "market" in given:
        find_market(exchange, given["market"])
    if request.channel == "private":
        given["room"] = given["room"].lower()
        if not given["room"].startswith("0x"):
            raise BadRequest(
                "a private room is named by its key of 32 bytes; write 0x and 64 hex digits"
            )
    elif "room" in given and not (given["room"] in chat.rooms or chat.is_discussion(given["room"])):
        near = suggestion(given["room"], chat.rooms)
        raise BadRequest(f"there is no room {given['room']}{near}; see /v1/rooms")
    if "account" in given:
        given["account"] = given["account"].lower()
    return Topic(request.channel, **given)


class _About(msgspec.Struct, frozen=True, omit_defaults=True):
    channel: str
    market: str | msgspec.UnsetType = msgspec.UNSET
    interval: str | msgspec.UnsetType = msgspec.UNSET
    account: str | msgspec.UnsetType = msgspec.UNSET
    room: str | msgspec.UnsetType = msgspec.UNSET
    group: int | msgspec.UnsetType = msgspec.UNSET


class SnapshotMessage(_About, frozen=True, kw_only=True, tag_field="type", tag="snapshot"):
    """The state after the block at `height`; `data` is the channel's own."""

    id: RequestId
    sequence: Number
    height: Number
    data: Any


class UpdateMessage(_About, frozen=True, kw_only=True, tag_field="type", tag="update"):
    """An update of a topic; `sequence` is one more than that of the message before.

    With `more`, the next update of this subscription has more of the same change.
    """

    sequence: Number
    height: Number
    more: bool = False
    data: Any


class UnsubscribedMessage(_About, frozen=True, kw_only=True, tag_field="type", tag="unsubscribed"):
    id: RequestId


class SignedInMessage(msgspec.Struct, frozen=True, tag_field="type", tag="signed_in"):
    """The stream counts for `owner` until its token expires."""

    id: RequestId
    owner: Hex20


class PongMessage(msgspec.Struct, frozen=True, tag_field="type", tag="pong"):
    id: RequestId


class ReceiptsMessage(msgspec.Struct, frozen=True, tag_field="type", tag="receipts"):
    id: RequestId
    results: list[Result]


class OutcomesMessage(msgspec.Struct, frozen=True, tag_field="type", tag="outcomes"):
    """The followed envelopes that had their turn in one block."""

    envelopes: list[EnvelopeStatus]


class ErrorMessage(msgspec.Struct, frozen=True, tag_field="type", tag="error"):
    """A request was refused; the stream goes on."""

    id: RequestId
    error: Refusal


StreamMessage = (
    SnapshotMessage
    | UpdateMessage
    | UnsubscribedMessage
    | PongMessage
    | SignedInMessage
    | ReceiptsMessage
    | OutcomesMessage
    | ErrorMessage
)
