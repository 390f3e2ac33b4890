"""The validator events of an account's stream."""

from outcry.features.staking.types import delegation, event_views, events
from outcry.node.api.channels.event_table import Entry, derived, to_nobody

ACCOUNT_EVENTS: list[Entry] = [
    derived(events.Joined, event_views.JoinedView, to="operator", name="node.name"),
    derived(events.StakeChanged, event_views.StakeChangedView, to="operator"),
    derived(events.Slashed, event_views.SlashedView, to="operator"),
    derived(events.Rewarded, event_views.RewardedView, to="operator"),
    derived(events.Jailed, event_views.JailedView, to="operator"),
    derived(events.Unjailed, event_views.ReleaseAskedView, to="operator"),
    derived(events.Released, event_views.ReleasedView, to="operator"),
    derived(events.LeaveAnnounced, event_views.LeavingView, to="operator"),
    derived(events.KeysRotated, event_views.KeysRotatedView, to="operator", key="consensus"),
    to_nobody(events.EpochClosed, "`rewarded` has told each operator its part"),
    to_nobody(delegation.RewardsAccrued, "`rewarded` tells each delegator its part"),
    to_nobody(delegation.FeesForfeited, "they are nobody's"),
]
