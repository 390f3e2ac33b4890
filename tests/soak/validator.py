"""The validator under test: its small disk, its processes, and what they use."""

import shutil
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress

import psutil
import trio

from outcry.devnet import processes
from outcry.devnet.cluster import Cluster
from outcry.primitives.runtime.footprint import family
from tests.rehearsal.checks import Failure
from tests.soak.report import MB

NAME = "v0"
WAIT_S_MAX = 120  # for a process to start or to end; longer: the test fails
POLL_S = 0.2
MAIN, AGREEMENT = "main process", "agreement process"
SNAPSHOT, OTHER = "snapshot writer", "other"
WORKERS = {
    "outcry.node.history.worker": "indexer",
    "outcry.node.api.sockets.worker": "stream worker",
    "outcry.node.orders.admission.worker": "admission worker",
}


class Validator:
    """Create it in a private mount namespace, before the node's first start."""

    def __init__(self, cluster: Cluster, disk_mb: int) -> None:
        self._cluster = cluster
        self._data = cluster.layout.node(NAME) / "data"
        self.api = cluster.node(NAME).api
        self._data.mkdir(exist_ok=True)
        mount = ["mount", "-t", "tmpfs", "-o", f"size={disk_mb * MB}", "tmpfs", str(self._data)]
        subprocess.run(mount, check=True)

    def usage(self) -> tuple[dict[str, float], float, int]:
        """Memory by kind of process and disk in MB, and open files. Shared pages count once."""
        memory_mb: defaultdict[str, float] = defaultdict(float)
        files = 0
        for kind, process in self._kinds():
            with suppress(psutil.Error):
                memory_mb[kind] += round(process.memory_full_info().pss / MB, 2)
                files += process.num_fds()
        return dict(memory_mb), shutil.disk_usage(self._data).used / MB, files

    def processes(self) -> dict[str, psutil.Process]:
        """The oldest process of each kind that was started as a module."""
        newest_first = reversed([*self._kinds()])
        return {kind: process for kind, process in newest_first if kind not in (SNAPSHOT, OTHER)}

    async def find(self, kind: str) -> psutil.Process:
        """Wait until a process of this kind runs. Errors: `Failure`."""
        with trio.move_on_after(WAIT_S_MAX):
            while (process := self.processes().get(kind)) is None:
                await trio.sleep(POLL_S)
            return process
        raise Failure(f"the validator has had no {kind} for {WAIT_S_MAX} s")

    async def kill(self, kind: str) -> None:
        """Kill a process, and wait until it is replaced. Errors: `Failure`, `DevnetFault`."""
        if process := self.processes().get(kind):
            await trio.to_thread.run_sync(processes.kill, process)
        if kind in (MAIN, AGREEMENT):
            with trio.move_on_after(WAIT_S_MAX):
                while NAME not in self._cluster.stopped():
                    await trio.sleep(POLL_S)
            await trio.to_thread.run_sync(self._cluster.start_node, NAME)
        elif kind in WORKERS.values():
            await self.find(kind)

    def _kinds(self) -> Iterator[tuple[str, psutil.Process]]:
        """All processes, oldest first. Other workers than `WORKERS` go by their module."""
        forks = iter((MAIN, AGREEMENT))
        for process in self._family():
            kind = OTHER
            with suppress(psutil.Error, ValueError):  # it is just starting or ending
                command = process.cmdline()
                kind = command[command.index("-m") + 1]
            kind = next(forks, SNAPSHOT) if kind == "outcry.node" else WORKERS.get(kind, kind)
            yield kind, process

    def _family(self) -> list[psutil.Process]:
        try:
            return sorted(family(self._cluster.node(NAME).pid), key=psutil.Process.create_time)
        except psutil.Error:
            return []
