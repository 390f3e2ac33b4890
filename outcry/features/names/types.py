"""The actions, events, errors and queries of names."""

from typing import Annotated

import msgspec

from outcry.answers.accounts import NAMES_ITEMS_MAX, Names, NameView
from outcry.answers.queries import Query
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.base import Event
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class NameTaken(ActionFault, code="E282"):
    """The name belongs to another owner, or did in the last 30 days."""

    advice = "choose another name"


class NamesResting(ActionFault, code="E283"):
    """An owner can have 2 names, and a former one counts for 30 days."""

    advice = "use one of them, or wait: outcry account name says until when"


class NotMainAccount(ActionFault, code="E284"):
    """Only a main account can take a name, or open a room or market."""

    advice = "repeat it without --account, with a key for the main account"


class Named(Event, tag=75, gc=False):
    """An owner is called `name` from now on, or nothing if that is empty.

    Nobody else can have the name that the owner `left` before block time `until_ms`; empty and 0 if
    it had none.
    """

    source: Bytes32
    account: Bytes20
    name: str
    left: str
    until_ms: Unsigned


# ASCII alone, so that nobody looks like somebody else; "$" would let a line feed at the end pass.
PersonName = Annotated[str, msgspec.Meta(pattern=r"^([a-z][a-z0-9_]{2,19})?\Z")]


class TakeName(Action, tag=45):
    """Call the owner `name` from now on, or nothing if it is empty. See `features.names.rules`."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 2

    name: PersonName


GivenName = Annotated[
    str,
    msgspec.Meta(pattern="^[A-Za-z0-9_-]{1,20}$", description="up to 20 letters, digits, _ or -"),
]
GivenAccounts = Annotated[
    str,
    msgspec.Meta(
        pattern=f"^0x[0-9a-fA-F]{{40}}(,0x[0-9a-fA-F]{{40}}){{0,{NAMES_ITEMS_MAX - 1}}}$",
        description=f"1 to {NAMES_ITEMS_MAX} addresses with commas between them",
    ),
]


class NameQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    name: GivenName


class AccountsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A comma-separated list of addresses."""

    accounts: GivenAccounts


NAMES = Query("/v1/names", "The names of the owners of accounts", Names, AccountsQuery)
NAME = Query("/v1/names/{name}", "The owner with this name", NameView, NameQuery)
