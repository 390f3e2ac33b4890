"""The lease events of an account's stream."""

from outcry.answers.account_events import LeasedView, LeaseEndedView
from outcry.features.leases.types import Leased, LeaseEnded
from outcry.node.api.channels.event_table import derived

ACCOUNT_EVENTS = [derived(Leased, LeasedView), derived(LeaseEnded, LeaseEndedView)]
