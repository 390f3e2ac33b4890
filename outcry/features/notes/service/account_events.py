"""The private payment events of an account's stream."""

from outcry.features.notes.types.event_views import ProofCarriedView, ShieldedView, UnshieldedView
from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.node.api.channels.event_table import derived

ACCOUNT_EVENTS = [
    derived(Shielded, ShieldedView),
    derived(Carried, ProofCarriedView),
    derived(Unshielded, UnshieldedView),
]
