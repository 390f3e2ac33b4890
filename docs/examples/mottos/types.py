"""The action, motion, event and queries of mottos."""

from typing import Annotated

import msgspec

from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, Limit
from outcry.answers.queries import Query
from outcry.answers.texts import Number
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events import AccountEvent
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20

MOTTO_CHARS_MAX = 80  # a longer one: refused with E101


class SetMotto(Action, tag=900):
    """Replace the account's motto; an empty `text` removes it."""

    scope = Scope.CHAT
    weight = 2

    text: Annotated[str, msgspec.Meta(max_length=MOTTO_CHARS_MAX, pattern=r"^[ -~]*\Z")]


class RemoveMotto(Motion, tag=901):
    """An operator's vote to remove the motto of `account`.

    All such votes have the same topic, so that the state holds at most one for each operator.
    """

    kind = "motto_removal"
    weight = 2

    account: Bytes20

    def text(self) -> str:
        return f"remove the motto of 0x{self.account.hex()}"


class MottoSet(AccountEvent, tag=200):
    """An account has a new motto."""

    text: str


class MottoView(msgspec.Struct, frozen=True):
    """An account's motto; empty if it has none."""

    text: str


class MottoChange(msgspec.Struct, frozen=True):
    """An account's motto from the block time `time_ms` on; empty if it was removed."""

    position: Number
    time_ms: Number
    text: str


class MottoHistory(msgspec.Struct, frozen=True):
    """The changes of an account's motto, newest first."""

    changes: list[MottoChange]


class MottoHistoryQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects a page of changes. For the next page, give the last `position` as `before`."""

    address: GivenHex20
    limit: Limit = 100
    before: GivenNumber | None = None


MOTTO = Query("/v1/accounts/{address}/motto", "An account's motto", MottoView, AccountQuery)
HISTORY = Query(
    "/v1/accounts/{address}/mottos", "An account's past mottos", MottoHistory, MottoHistoryQuery
)
