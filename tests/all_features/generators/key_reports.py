"""Validators' reports of the file with the proving keys."""

from outcry.features.leases.types import FileToLease
from outcry.features.notes.rules.key_lease import KeyLease
from outcry.features.notes.types.reports import ProvingKeysReport
from tests.all_features.values import Draw
from tests.exchange.lease_world import file

EVERY_BLOCKS = 11


def key_reports(draw: Draw, places: list[int]) -> tuple[tuple[int, ProvingKeysReport], ...]:
    """Validators report in turns, and the first one names another file than the rest."""
    turn, rest = divmod(draw.exchange.height, EVERY_BLOCKS)
    if rest or not places or not draw.exchange.context.get(KeyLease):
        return ()
    place = places[turn % len(places)]
    return ((place, ProvingKeysReport(FileToLease(file(min(place, 1)), 1_000, bytes(32)))),)
