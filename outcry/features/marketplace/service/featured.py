"""The route about featured places."""

from outcry.answers.queries import Nothing
from outcry.features.marketplace.rules.featured import Placements
from outcry.features.marketplace.types.featured import (
    PLACEMENTS,
    PlacementAuctions,
    PlacementsQuery,
    PlacementView,
)
from outcry.features.pricing.types.errors import NoPaidServices
from outcry.node.api.route import Call, Route


async def list_placements(call: Call[PlacementsQuery, Nothing]) -> PlacementAuctions:
    """Return the places and bids of one category, or of all. Errors: `NoPaidServices`."""
    placements = call.node.exchange.context.get(Placements)
    if placements is None:
        raise NoPaidServices
    places, bids = (
        [
            PlacementView(one.listing, one.category, one.cost, one.until_ms)
            for one in placements.ranked(found.values(), call.parameters.category)
        ]
        for found in (placements.places, placements.bids)
    )
    return PlacementAuctions(places, bids)


PLACEMENTS_ROUTE = Route.of(PLACEMENTS, list_placements)
