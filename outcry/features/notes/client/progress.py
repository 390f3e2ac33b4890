"""Progress reports for a shielded wallet's slow operations."""

from collections.abc import Callable
from typing import Final

Stages = Callable[[str, int, int], None]
"""Is called with what goes on, how much of it is done, and how much there is: 0 if unknown."""

SIGNING: Final = "waiting for the validators' signatures"
FETCHING: Final = "fetching the pool's log"
SCANNING: Final = "looking for your notes"
FETCHING_KEYS: Final = "fetching the proving keys, once"
LOADING_KEYS: Final = "preparing the proving keys"
HASHING: Final = "building the tree of all notes"
MERGING: Final = "merging notes"
PROVING: Final = "proving"
CARRYING: Final = "waiting for execution"
WATCH_KEY: Final = "asking for the validators' watch key"
VOUCHING: Final = "waiting for validators to vouch for the position"


def silent(_stage: str, _done: int, _total: int) -> None:
    """A progress callback that does nothing."""
