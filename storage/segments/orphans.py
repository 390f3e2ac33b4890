"""Segments and histories that `index.db` does not know, because it is new or an older copy.

They may be the only copy of a node's history, so they are moved into a folder beside the index.
"""

from collections.abc import Sequence
from itertools import count
from pathlib import Path
from typing import Final

import structlog

from outcry.storage.medium import Medium
from outcry.storage.segments.files import file_faults

ORPHANS_PREFIX: Final = "history-before-reset-"  # of that folder; a number follows

log = structlog.get_logger(__name__)


def set_aside(index: Path, orphans: Sequence[Path], medium: Medium) -> None:
    """Move files or folders away, in this order. Errors: `DiskFull`, `StorageUnusable`."""
    if not orphans:
        return
    with file_faults(index):
        folder = _folder_for(index, {path.name for path in orphans}, medium)
        for path in orphans:
            medium.move(path, folder / path.name)
    log.warning(
        "history_set_aside",
        meaning=f"{index.name} was removed or replaced; the files that it lacks are in {folder}",
        next="move that folder away or delete it: it does not count towards [storage] keep",
    )


def _folder_for(index: Path, names: set[str], medium: Medium) -> Path:
    """Return a new folder, or the newest if it lacks these names, as after an interrupted move."""

    def folder(number: int) -> Path:
        return index.with_name(f"{ORPHANS_PREFIX}{number}")

    new = next(number for number in count(1) if not medium.names(folder(number)))
    return folder(new - 1 if new > 1 and names.isdisjoint(medium.names(folder(new - 1))) else new)
