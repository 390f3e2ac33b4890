"""What an account's stream says of its validator."""

from outcry.features.staking.types import event_views, events
from outcry.node.api.channels.event_table import Entry, to_nobody, to_operator
from outcry.node.api.texts import hexed

ACCOUNT_EVENTS: list[Entry] = [
    to_operator(
        events.Joined,
        lambda event: event_views.JoinedView(hexed(event.source), event.node.name, event.stake),
    ),
    to_operator(
        events.StakeChanged,
        lambda event: event_views.StakeChangedView(event.units, event.change, event.reason),
    ),
    to_operator(
        events.Slashed, lambda event: event_views.SlashedView(event.units, event.slash_ppm)
    ),
    to_operator(
        events.Rewarded,
        lambda event: event_views.RewardedView(event.token, event.units, event.source),
    ),
    to_operator(events.Jailed, lambda event: event_views.JailedView(event.epoch)),
    to_operator(events.Unjailed, lambda event: event_views.ReleaseAskedView(hexed(event.source))),
    to_operator(events.Released, lambda event: event_views.ReleasedView(event.epoch)),
    to_operator(events.LeaveAnnounced, lambda event: event_views.LeavingView(event.reason)),
    to_operator(
        events.KeysRotated,
        lambda event: event_views.KeysRotatedView(hexed(event.source), hexed(event.consensus)),
    ),
    to_nobody(events.EpochClosed, "`rewarded` has told each operator its part"),
]
