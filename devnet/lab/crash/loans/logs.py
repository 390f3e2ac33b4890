"""Reads validators' logs for their liquidation proposals, which no public data shows.

logs = Logs(cluster)                     # from here on
name = await logs.kill_a_proposer()
"""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

import msgspec
import trio

from outcry.devnet.cluster import Cluster

LOOK_S: Final = 0.01  # a single proof takes ten times as long
BEGUN: Final = "proposal_begun"
ENDED: Final = "proposal_ended"


class Line(msgspec.Struct, frozen=True):
    """A log line about a liquidation proposal; see `features.loans.service.proposing`."""

    event: str
    positions: int = 0
    entry: int | None = None
    waiting_ms: int = 0
    proving_ms: int = 0
    sequencing_ms: int = 0


class Logs:
    """A reader of the logs of all running validators.

    `lines` has what each validator has written about proposals, as of the last `read`.
    """

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        stopped, nodes = cluster.stopped(), cluster.state.nodes
        names = [one.name for one in nodes if one.role == "validator" and one.name not in stopped]
        self._offsets = {name: cluster.log(name).stat().st_size for name in names}
        self.lines: dict[str, list[Line]] = {name: [] for name in names}

    def read(self) -> None:
        """Take what is new."""
        for name, lines in self.lines.items():
            lines += self._new_lines(name)

    async def kill_a_proposer(self) -> str:
        """Wait until a validator is proving a round, and kill it; returns its name."""
        while True:
            self.read()
            for name, lines in self.lines.items():
                if lines and lines[-1].event == BEGUN:
                    self._cluster.kill(name)
                    return name
            await trio.sleep(LOOK_S)

    def _new_lines(self, name: str) -> Iterator[Line]:
        with self._cluster.log(name).open("rb") as file:
            file.seek(self._offsets[name])
            whole, end, _ = file.read().rpartition(b"\n")
        self._offsets[name] += len(whole + end)
        for text in whole.splitlines():
            if b'"proposal_' in text:
                with suppress(msgspec.DecodeError):
                    yield msgspec.json.decode(text, type=Line)
