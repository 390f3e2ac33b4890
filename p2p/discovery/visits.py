"""Adds the peers that a node needs only for a while to those that it follows."""

from collections.abc import Callable, Mapping
from typing import Final

import trio

VISITS_MAX: Final = 16  # at a time; a further peer is not dialled
VISIT_S: Final = 60  # then the node hangs up, unless it needs the peer for something else


class Visits:
    """Tells `keep` all peers and addresses to stay connected to, and whether they are exclusive."""

    def __init__(self, keep: Callable[[Mapping[str, str], bool], None]) -> None:
        self._keep = keep
        self._followed: Mapping[str, str] = {}
        self._is_exclusive = False
        self._visited: dict[str, str] = {}

    def follow(self, addresses: Mapping[str, str], *, is_exclusive: bool) -> None:
        """See `Network.follow`."""
        self._followed, self._is_exclusive = addresses, is_exclusive
        self._update()

    async def visit(self, peer: str, address: str) -> None:
        """Keep a peer connected for `VISIT_S`, if there is room."""
        if peer in self._visited or len(self._visited) >= VISITS_MAX:
            return
        self._visited[peer] = address
        self._update()
        await trio.sleep(VISIT_S)
        del self._visited[peer]
        self._update()

    def _update(self) -> None:
        self._keep({**self._visited, **self._followed}, self._is_exclusive)
