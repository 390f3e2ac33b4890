"""A node's proving keys and provers."""

from pathlib import Path
from typing import Final

import trio

from outcry.features.proven.service.duties.health import RESTART_PAUSE_S, DutyHealth
from outcry.features.proven.service.settings import ProvenSection
from outcry.features.states.lib.faults import ProversStalled
from outcry.features.states.lib.keys import ensure_key, has_key, keep_key
from outcry.features.states.lib.provers import Provers, open_provers
from outcry.features.states.types.keys import StateKeys, StatementKey
from outcry.node.config import Config
from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.threads import in_thread

READY_POLL_S: Final = 0.1
READY_S_MAX: Final = 120  # a longer wait for a worker is logged as E776


class ValidatorProvers:
    """Provers that start once they are `wanted`, because they take gigabytes."""

    def __init__(self, config: Config, keys: StateKeys, health: DutyHealth) -> None:
        self._config, self._keys, self._health = config, keys, health
        self._settings = config.section(ProvenSection)
        self._provers: Provers | None = None
        self._exit_key, self._reading = b"", trio.Lock()
        self.is_enabled = bool(self._settings.provers or self._settings.dask)
        self.wanted = trio.Event()

    @property
    def workers(self) -> int:
        """How many have loaded the keys."""
        return self._provers.statistics().workers if self._provers else 0

    async def ready(self) -> Provers:
        """Wait until a worker has loaded the keys. Errors: `ProversStalled`."""
        self.wanted.set()
        deadline_s = trio.current_time() + READY_S_MAX
        while self._provers is None or not self.workers:
            if trio.current_time() > deadline_s:
                raise ProversStalled(f"no worker has loaded the keys within {READY_S_MAX} s")
            await trio.sleep(READY_POLL_S)
        return self._provers

    async def exit_key(self) -> bytes:
        """The file of the exit's proving key. Errors: `StateKeyUnusable`, `StateKeyNotStored`."""
        async with self._reading:
            if not self._exit_key:
                self._exit_key = await in_thread((await self._cached(self._keys.exit)).read_bytes)
        return self._exit_key

    async def run(self) -> None:
        """Keep them running until cancelled."""
        await self.wanted.wait()
        while self.is_enabled:
            try:
                await self._serve()
            except LocalFault as fault:
                self._health.fail(self, fault)
            await trio.sleep(RESTART_PAUSE_S)

    async def _serve(self) -> None:
        for key in self._keys.pieces.values():
            await self._cached(key)
        processes, dask = self._settings.provers, self._settings.dask
        async with open_provers(self._keys, processes=processes, dask=dask) as self._provers:
            self._health.clear(self)
            await trio.sleep_forever()

    async def _cached(self, key: StatementKey) -> Path:
        if self._settings.keys and not await in_thread(has_key, key):
            await in_thread(keep_key, key, self._config.path(self._settings.keys) / key.file_name)
        return await ensure_key(key)
