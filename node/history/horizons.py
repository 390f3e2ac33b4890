"""Tells clients where this node's history begins, on each route that declares a `history`.

The horizon is sent in headers, so lists, files and refusals all keep their bodies' shapes. It is
read after the rows, as pruning moves it before it deletes any.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Final

from msgspec.structs import replace

from outcry.answers.history import HistoryKind, HorizonView
from outcry.answers.node import Refusal
from outcry.storage import Index, StorageFault
from outcry.storage.faults import HistoryBehind
from outcry.storage.history.pruning import Horizon
from outcry.storage.tables import Retention

NAMED_ARCHIVES_MAX: Final = 3  # in a header or a refusal; /v1/history has all
HEADERS: Final = {
    "x-history-from-height": "Rows below this height may be missing. Absent if none is.",
    "x-history-from-ms": "Rows before this block time may be missing. Absent if none is.",
    "x-history-archives": "APIs that keep the missing rows, separated by commas.",
}
_RETENTION: Final[Mapping[HistoryKind, Retention]] = {
    "orders": "short",
    "fills": "long",
    "candles": "forever",
}


def horizon_of(index: Index, kind: HistoryKind) -> HorizonView:
    """Read the horizon of one kind of history. Errors: those of the index's queries."""
    if kind != "blocks":
        return HorizonView(*index.history.horizon(_RETENTION[kind]))
    oldest = index.oldest()
    return HorizonView(0, 0) if oldest is None else HorizonView(*Horizon.after(oldest))


def common_horizon(index: Index, kinds: Iterable[HistoryKind]) -> HorizonView:
    """Read from where on all of these kinds are complete."""
    return max(horizon_of(index, kind) for kind in kinds)


def horizon_headers(horizon: HorizonView, archives: Sequence[str]) -> dict[str, str]:
    """Return the headers that announce a horizon; a complete history has none."""
    if not horizon.height:
        return {}
    values = horizon.height, horizon.time_ms, ", ".join(archives[:NAMED_ARCHIVES_MAX])
    return {name: str(value) for name, value in zip(HEADERS, values, strict=True) if value != ""}


def with_horizon(refusal: Refusal, horizon: HorizonView, archives: Sequence[str]) -> Refusal:
    """Add to the next step of a refusal where older history is."""
    where = " or ".join(archives[:NAMED_ARCHIVES_MAX])
    step = f"This node's history begins at height {horizon.height}: for older data ask an archive"
    return replace(refusal, next=f"{refusal.next}. {step}{where and ' such as '}{where}")


@contextmanager
def reading_history() -> Iterator[None]:
    """Turn a failure of storage into `HistoryBehind`, without the paths in its message."""
    try:
        yield
    except StorageFault as fault:
        raise HistoryBehind(f"reading it fails with {fault.code}") from fault
