"""What an account's stream says of private payments."""

from outcry.answers.account_events import (
    EventView,
)
from outcry.features.notes.types.event_views import ProofCarriedView, ShieldedView, UnshieldedView
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.node.api.channels.event_table import Entry, Names, to_account
from outcry.node.api.texts import hexed


def _shielded(event: Shielded, _: Names) -> ShieldedView:
    place = hexed(event.source), event.position
    return ShieldedView(*place, event.token, event.units, event.fee, event.entry)


def _out_of_pool(event: Carried | Unshielded, _: Names) -> EventView:
    view = ProofCarriedView if isinstance(event, Carried) else UnshieldedView
    return view(hexed(event.source), event.position, event.token, event.units, event.entry)


ACCOUNT_EVENTS: list[Entry] = [
    to_account(Shielded, _shielded),
    to_account(Carried, _out_of_pool),
    to_account(Unshielded, _out_of_pool),
]
