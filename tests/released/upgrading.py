"""Upgrades a stored network without waiting for its epochs to end.

Each version of the protocol takes an epoch, which a stored genesis makes up to a minute long. So
the predecessor begins with a late clock, which skips the rest of an epoch once its work is done.
The clock is never ahead, so that clients, the chain and this release can all use the machine's.
"""

import mmap
import sys
import time
from pathlib import Path
from typing import Any

import httpx
import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.wiring import PROCESSES_VARIABLE, Wiring
from outcry.node.genesis.document import load_genesis
from outcry.node.upgrade.predecessor import install_predecessor
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

LAUNCHER = Path(__file__).with_name("late_predecessor.py")
SKIPPED_EPOCHS_MAX = 2 * PROTOCOL_VERSION  # further ones take their full time
UPGRADE_S_MAX = 900
POLL_S = 0.5
ALL_PPM = 1_000_000


def upgrade(cluster: Cluster) -> None:
    """Start the nodes of a prepared cluster, and return when all have handed over."""
    install_predecessor()
    epoch_ms = load_genesis(cluster.layout.genesis).epoch_ms
    clock = cluster.layout.root / "late_ms"
    clock.write_bytes(bytes(8))
    with clock.open("r+b") as file:
        late_ms = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
    late_ms[0] = SKIPPED_EPOCHS_MAX * epoch_ms
    _start_nodes(cluster, [sys.executable, "-P", str(LAUNCHER), str(clock)])

    skipped_epoch, deadline = 0, time.monotonic() + UPGRADE_S_MAX
    with httpx.Client(trust_env=False) as http:
        while any(cluster.version(node.name) < PROTOCOL_VERSION for node in cluster.state.nodes):
            assert cluster.dead() == []
            assert time.monotonic() < deadline, f"no upgrade within {UPGRADE_S_MAX} s"
            epoch = _finished_epoch(http, cluster)
            if epoch > skipped_epoch:
                skipped_epoch, late_ms[0] = epoch, max(0, late_ms[0] - epoch_ms)
            time.sleep(POLL_S)
    cluster.wait_all()


def _start_nodes(cluster: Cluster, launcher: list[str]) -> None:
    """Start each node behind the launcher; later starts are ordinary ones."""
    commands = {node.name: launcher for node in cluster.state.nodes}
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(PROCESSES_VARIABLE, "1")  # a second process would have the machine's clock
        cluster.rewire(Wiring(commands=commands))
    for name in commands:
        cluster.start_node(name, wait=False)
    commands.clear()


def _finished_epoch(http: httpx.Client, cluster: Cluster) -> int:
    """The epoch in which all nodes wait only for its end, or 0."""

    def ask(api: str, route: str) -> Any:
        return http.get(f"{api}/v1/{route}").raise_for_status().json()

    try:
        if ask(cluster.state.nodes[0].api, "validators").get("following") is None:
            return 0
        statuses = [ask(node.api, "status") for node in cluster.state.nodes]
    except httpx.HTTPError:
        return 0
    epochs = {status["epoch"] for status in statuses}
    return epochs.pop() if len(epochs) == 1 and all(map(_has_announced, statuses)) else 0


def _has_announced(status: dict[str, Any]) -> bool:
    return status["signing"] and status["protocol"]["announced_ppm"] == ALL_PPM
