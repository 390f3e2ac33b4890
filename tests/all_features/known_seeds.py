"""Keeps the histories of seeds that a long search has found: each new action changes all others."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from outcry.exchange.admission import SINCE
from outcry.features.amm.types.terms import pools_address
from outcry.features.marketplace.types.terms import escrow_address
from tests.all_features import scenario, values
from tests.all_features.traffic import ACTIONS
from tests.exchange.world import NETWORK

VERSION = 6


@contextmanager
def as_when_found() -> Iterator[None]:
    """Draw histories from the actions, topics and recipients up to `VERSION` alone."""
    later = {kind: row._replace(weight=0) for kind, row in ACTIONS.items() if SINCE[kind] > VERSION}
    used = {row.topic for kind, row in ACTIONS.items() if kind not in later}
    topics = tuple(topic for topic in scenario.TOPICS if topic in used)
    newer = pools_address(NETWORK), escrow_address(NETWORK), values.PROVERS
    addresses = tuple(one for one in values.ADDRESSES if one not in newer)
    with (
        patch.dict(ACTIONS, later),
        patch.multiple(scenario, NEWEST=VERSION, TOPICS=topics),
        patch.object(values, "ADDRESSES", addresses),
    ):
        yield
