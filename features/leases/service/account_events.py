"""What an account's stream says of leases."""

from outcry.answers.account_events import LeasedView, LeaseEndedView
from outcry.features.leases.types import Leased, LeaseEnded
from outcry.node.api.channels.event_table import derived

ACCOUNT_EVENTS = [derived(Leased, LeasedView), derived(LeaseEnded, LeaseEndedView)]
