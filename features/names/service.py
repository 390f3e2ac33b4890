"""Routes about names: whose one is, and what owners are called."""

from typing import Annotated

import msgspec

from outcry.answers.accounts import NAMES_ITEMS_MAX, Names, NameView
from outcry.node.api.faults import UnknownName
from outcry.node.api.route import Call, Nothing, Route
from outcry.node.api.texts import hexed, unhexed

GivenName = Annotated[str, msgspec.Meta(pattern="^[A-Za-z0-9_-]{1,20}$")]
GivenAccounts = Annotated[
    str,
    msgspec.Meta(pattern=f"^0x[0-9a-fA-F]{{40}}(,0x[0-9a-fA-F]{{40}}){{0,{NAMES_ITEMS_MAX - 1}}}$"),
]


class NameQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    name: GivenName


class AccountsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Addresses with a comma between them."""

    accounts: GivenAccounts


async def read_name(call: Call[NameQuery, Nothing]) -> NameView:
    """Errors: `UnknownName`."""
    name = call.parameters.name
    owner = call.node.exchange.owner_called(name)
    if owner is None:
        raise UnknownName(name)
    return NameView(hexed(owner), name)


async def list_names(call: Call[AccountsQuery, Nothing]) -> Names:
    """Who never came has no name; that is no error."""
    accounts, name_of = call.parameters.accounts.split(","), call.node.exchange.name_of
    found = map(unhexed, accounts)
    return Names([NameView(hexed(account), name_of(account)) for account in found])


NAME_ROUTES = [
    Route(
        "GET", "/v1/names", "The names of the owners of accounts", list_names, Names, AccountsQuery
    ),
    Route("GET", "/v1/names/{name}", "The owner with this name", read_name, NameView, NameQuery),
]
