"""The times that a network fixes for all feeds, and the check of a feed's own terms."""

import re
from typing import Final, NamedTuple

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, ExchangeGenesis
from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.feeds.types.records import FeedTerms

AHEAD_MS_MAX: Final = 366 * DAY_MS  # a feed with a later deadline is refused
EXTENSION_MS_MAX: Final = DAY_MS  # a longer one is refused with E196
EXTENSIONS_ITEMS_MAX: Final = 24  # a feed that has no result after as many is void
KEPT_MS: Final = 7 * DAY_MS  # for which an ended feed stays in the state, and has proofs

_NOT_LATIN: Final = re.compile(r"[^ -~\xa1-\u024f\u2010-\u201e€]")  # dashes and quotes are allowed


class FeedTiming(NamedTuple):
    """The times of one network.

    window_ms     over which an index is averaged; windows end at its multiples
    delay_ms      from a result until it is final, in which operators can void it
    reporting_ms  the least time that voters get until a deadline, and with each extension
    """

    window_ms: int
    delay_ms: int
    reporting_ms: int


REAL_TIMING: Final = FeedTiming(15 * 60_000, DAY_MS, 3_600_000)
DEVELOPMENT_TIMING: Final = FeedTiming(10_000, 30_000, 1_000)


def timing_of(genesis: ExchangeGenesis) -> FeedTiming:
    """The times of the network with this genesis."""
    return DEVELOPMENT_TIMING if genesis.chain_id in DEVELOPMENT_CHAINS else REAL_TIMING


def check_terms(terms: FeedTerms, timing: FeedTiming, now_ms: int) -> None:
    """Check what the schema of a feed's terms cannot express. Errors: `MotionRefused`."""
    names, least_s = [name for name, _ in terms.arguments], timing.reporting_ms // 1_000
    if found := _NOT_LATIN.search(_texts(terms)):
        raise MotionRefused(f"a feed has the character U+{ord(found[0]):04X}; use Latin letters")
    if names != sorted(set(names)):
        raise MotionRefused("a feed's arguments are out of order; give each once, sorted by name")
    if any("://" in value for _, value in terms.arguments):
        raise MotionRefused("a feed cannot name a URL; let operators add a kind to their settings")
    if terms.choices and (terms.decimals or not 1 < len(set(terms.choices)) == len(terms.choices)):
        raise MotionRefused("a feed's choices are invalid; give two or more, and no decimals")
    if not now_ms < terms.closes_ms < terms.at_ms:
        raise MotionRefused("a feed must close in the future, and before its time; move its times")
    if not terms.at_ms + timing.reporting_ms <= terms.deadline_ms <= now_ms + AHEAD_MS_MAX:
        raise MotionRefused(
            f"a feed's deadline is out of range; put it at least {least_s} s after the feed's "
            "time, and within a year"
        )
    if not timing.reporting_ms <= terms.extension_ms <= EXTENSION_MS_MAX:
        raise MotionRefused(f"a feed's extension is out of range; give {least_s} s to a day")


def _texts(terms: FeedTerms) -> str:
    """All that traders read. Unicode's tables differ between Pythons, so no rule can use them."""
    return "".join((terms.title, terms.unit, *terms.choices))
