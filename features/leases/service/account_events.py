"""What an account's stream says of leases."""

from outcry.answers.account_events import (
    LeasedView,
    LeaseEndedView,
)
from outcry.features.leases.types import Leased, LeaseEnded
from outcry.node.api.channels.event_table import Entry, Names, to_account
from outcry.node.api.texts import hexed
from outcry.primitives.ipfs.cid import to_text


def _leased(event: Leased, _: Names) -> LeasedView:
    cid = to_text(event.cid)
    return LeasedView(hexed(event.source), cid, event.size, event.last, event.units)


ACCOUNT_EVENTS: list[Entry] = [
    to_account(Leased, _leased),
    to_account(LeaseEnded, lambda event, _: LeaseEndedView(to_text(event.cid))),
]
