"""The action, event and query of mottos."""

from typing import Annotated

import msgspec

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Query
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events import AccountEvent
from outcry.exchange.types.scopes import Scope

MOTTO_CHARS_MAX = 80  # a longer one: refused with E101


class SetMotto(Action, tag=200):
    """Replace the account's motto; an empty `text` removes it."""

    scope = Scope.CHAT
    weight = 2

    text: Annotated[str, msgspec.Meta(max_length=MOTTO_CHARS_MAX, pattern=r"^[ -~]*\Z")]


class MottoSet(AccountEvent, tag=200):
    """An account has a new motto."""

    text: str


class MottoView(msgspec.Struct, frozen=True):
    """An account's motto; empty if it has none."""

    text: str


MOTTO = Query("/v1/accounts/{address}/motto", "An account's motto", MottoView, AccountQuery)
