"""The errors of feeds."""

from outcry.exchange.types.faults import ActionFault


class UnknownFeed(ActionFault, code="E314", http_status=404):
    """There is no such feed, or it has ended and left the state."""

    advice = "choose one that outcry feed list shows"


class AverageRefused(ActionFault, code="E315"):
    """An index has no average at this time."""

    advice = "choose a perpetual market that is open, and the end of a later averaging window"
