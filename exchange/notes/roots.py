"""The roots that the tree of notes had lately: it grows while an owner makes a proof.

An old root lets nobody spend twice, because nullifiers are never forgotten. It is forgotten so that
the list stays short.
"""

from collections import OrderedDict
from collections.abc import Iterable

ROOT_MS_MAX = 600_000  # block time; a proof for a root that was replaced so long ago: E125


class FormerRoots:
    """Each with the block time at which another took its place, the oldest first."""

    def __init__(self, replaced: Iterable[tuple[bytes, int]] = ()) -> None:
        self._replaced_ms = OrderedDict(replaced)

    def __contains__(self, root: bytes) -> bool:
        return root in self._replaced_ms

    def add(self, root: bytes, time_ms: int) -> None:
        """A root is the newest no longer."""
        self._replaced_ms[root] = time_ms

    def forget_old(self, time_ms: int) -> None:
        """Let those go that no proof may speak of in a block of this time."""
        roots = self._replaced_ms
        while roots and next(iter(roots.values())) + ROOT_MS_MAX <= time_ms:
            roots.popitem(last=False)

    def record(self) -> list[tuple[bytes, int]]:
        return list(self._replaced_ms.items())
