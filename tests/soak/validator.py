"""The validator under test: its small disk, its processes, and what they use."""

import shutil
import subprocess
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
WORKERS = {
    "outcry.node.history.worker": "indexer",
    "outcry.node.api.sockets.worker": "stream worker",
    "outcry.node.orders.worker": "admission worker",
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

    def usage(self) -> tuple[float, float, int]:
        """Memory and disk in MB, and open files. Pages that processes share count once."""
        memory = files = 0
        for process in self._family():
            with suppress(psutil.Error):
                memory += process.memory_full_info().pss
                files += process.num_fds()
        return memory / MB, shutil.disk_usage(self._data).used / MB, files

    def processes(self) -> dict[str, psutil.Process]:
        """The oldest process of each kind. Other workers than `WORKERS` go by their module."""
        found: dict[str, psutil.Process] = {}
        for process in self._family():
            with suppress(psutil.Error, ValueError):  # it is just starting or ending
                command = process.cmdline()
                module = command[command.index("-m") + 1]
                if module == "outcry.node":
                    module = AGREEMENT if MAIN in found else MAIN
                found.setdefault(WORKERS.get(module, module), process)
        return found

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

    def _family(self) -> list[psutil.Process]:
        try:
            return sorted(family(self._cluster.node(NAME).pid), key=psutil.Process.create_time)
        except psutil.Error:
            return []
