"""What has to hold at the end of a soak test.

A node remembers the ids of executed envelopes for many heights, so its memory grows during most of
the first hour. That is why the curves are judged only in the second half of a run.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from statistics import median

from outcry.answers.markets import TradeView
from outcry.devnet.check import Finding
from outcry.storage import Index
from tests.soak.report import SERIES, Report, Sample

# These parts of a run are compared. A kill between them would hide a leak.
EARLIER, LATER = (0.5, 0.65), (0.75, 0.9)
EXECUTED_SHARE_MIN = 0.9  # of the acknowledged orders
GROWTH_MAX = {"memory_mb": 1.05, "disk_mb": 1.1, "open_files": 1.1, "latency_ms": 1.5}


def check_samples(report: Report) -> Iterator[Finding]:
    """In a short test caches are still filling, so its curves are not judged."""
    size, samples = report.size, report.samples
    times = samples[-1].history_mb / size.disk_mb
    what = f"the history is at least {size.overwrites:g} times as large as the disk"
    yield Finding(what, times >= size.overwrites, f"{times:.1f} times")
    peak_mb = max(sample.disk_mb for sample in samples)
    seen = f"at most {peak_mb:.1f} of {size.disk_mb} MB"
    yield Finding("the disk always had free space", peak_mb < size.disk_mb, seen)
    for name in () if size.is_short else SERIES:
        yield check_flat(samples, name)


def check_flat(samples: Sequence[Sample], name: str) -> Finding:
    what, medians = f"the curve of {SERIES[name]} is flat", []
    for first, last in EARLIER, LATER:
        values = [getattr(one, name) for one in samples if first <= one.progress < last]
        if not any(values):
            return Finding(what, False, "too few samples")
        medians.append(median(filter(None, values)))
    earlier, later = medians
    return Finding(what, later <= GROWTH_MAX[name] * earlier, f"{earlier:.0f}, then {later:.0f}")


def check_orders(archive: Index, receipts: Collection[bytes]) -> Finding:
    """A seal may expire during a restart, so a few orders may be rejected with a code."""
    rows = map(archive.transaction, receipts)
    outcomes = Counter("lost" if row is None else row.status for row in rows)
    holds = not outcomes["lost"] and outcomes["executed"] > EXECUTED_SHARE_MIN * len(receipts)
    seen = ", ".join(f"{count} {outcome}" for outcome, count in outcomes.items())
    return Finding("no acknowledged order is lost", holds, seen)


def check_fills(
    market: str, archived: Mapping[int, TradeView], told: Collection[TradeView]
) -> Finding:
    """Trades are numbered from 1, so those that a subscriber has missed are checked, too."""
    count = max((trade.number for trade in told), default=0)
    missing = sum(number not in archived for number in range(1, count + 1))
    changed = sum(archived.get(trade.number, trade) != trade for trade in told)
    seen = f"{count} trades, {missing} missing, {changed} changed"
    return Finding(f"the archive has every fill of {market}", not missing + changed, seen)
