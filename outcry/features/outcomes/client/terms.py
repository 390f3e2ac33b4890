"""The term sheet of an outcome market. An order names only its number, not its question."""

from typing import TYPE_CHECKING

from outcry.client.queries.term_sheets import TermSheet, number_in

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer
    from outcry.features.outcomes.types.responses import OutcomeView


def outcome_sheet(market: "OutcomeView") -> TermSheet:
    """What an outcome market is about."""
    figures = {
        "question": repr(market.question),
        "feed": f"{market.feed.feed} ({market.feed.title!r})",
        "target": str(market.target),
        "closing at Unix time": f"{market.feed.closes_ms} ms",
    }
    return TermSheet(f"outcome:{market.outcome}", figures)


async def _read(viewer: "Viewer", key: str) -> TermSheet:
    return outcome_sheet(await viewer.outcomes.get(number_in("outcome market", key)))


READERS = {"outcome": _read}
