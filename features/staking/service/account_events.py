"""What an account's stream says of its validator."""

from outcry.features.staking.types.event_views import (
    JailedView,
    JoinedView,
    KeysRotatedView,
    LeavingView,
    ReleaseAskedView,
    ReleasedView,
    RewardedView,
    SlashedView,
    StakeChangedView,
)
from outcry.features.staking.types.events import (
    EpochClosed,
    Jailed,
    Joined,
    KeysRotated,
    LeaveAnnounced,
    Released,
    Rewarded,
    Slashed,
    StakeChanged,
    Unjailed,
)
from outcry.node.api.channels.event_table import Entry, to_nobody, to_operator
from outcry.node.api.texts import hexed

ACCOUNT_EVENTS: list[Entry] = [
    to_operator(
        Joined,
        lambda event: JoinedView(hexed(event.source), event.node.name, event.stake),
    ),
    to_operator(
        StakeChanged,
        lambda event: StakeChangedView(event.units, event.change, event.reason),
    ),
    to_operator(Slashed, lambda event: SlashedView(event.units, event.slash_ppm)),
    to_operator(Rewarded, lambda event: RewardedView(event.token, event.units, event.source)),
    to_operator(Jailed, lambda event: JailedView(event.epoch)),
    to_operator(Unjailed, lambda event: ReleaseAskedView(hexed(event.source))),
    to_operator(Released, lambda event: ReleasedView(event.epoch)),
    to_operator(LeaveAnnounced, lambda event: LeavingView(event.reason)),
    to_operator(
        KeysRotated,
        lambda event: KeysRotatedView(hexed(event.source), hexed(event.consensus)),
    ),
    to_nobody(EpochClosed, "`rewarded` has told each operator its part"),
]
