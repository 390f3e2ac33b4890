"""Routes that resolve names to owners, and owners to names."""

from outcry.answers.account_events import NamedView
from outcry.answers.accounts import Names, NameView
from outcry.answers.queries import Nothing
from outcry.features.names import types
from outcry.features.names.types import AccountsQuery, Named, NameQuery
from outcry.node.api.channels.event_table import derived
from outcry.node.api.faults import UnknownName
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed, unhexed


async def read_name(call: Call[NameQuery, Nothing]) -> NameView:
    """The main account of the owner with a name.

    Errors: `UnknownName`.
    """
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


ROUTES = [Route.of(types.NAMES, list_names), Route.of(types.NAME, read_name)]
ACCOUNT_EVENTS = [derived(Named, NamedView)]
