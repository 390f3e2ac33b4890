"""One key's notes, kept up with the proven log."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from math import inf

import trio

from outcry.features.notes.client.log import PAGE_ENTRIES, ProvenLog
from outcry.features.notes.client.progress import SCANNING, Stages
from outcry.features.notes.lib.clues import Trail
from outcry.features.notes.lib.faults import WalletUnreadable
from outcry.features.notes.lib.keys import ViewingKey
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.responses import PoolView
from outcry.primitives.notes.entries import decode_entry


class Holdings:
    """The notes of one viewing key, kept up with the proven log.

    Scans each entry once on a machine. `view` is what a node said of the pool the last time.
    """

    view: PoolView

    def __init__(self, pool: ProvenLog, viewing: ViewingKey, progress: Stages) -> None:
        self.pool = pool
        self._viewing = viewing
        self._progress = progress
        self._file = "notes-" + viewing.derive("name of the saved wallet").hex()
        self._wallet: Wallet | None = None
        self._reading = trio.Lock()
        self._caught_up_at = -inf
        self._trail, self._trail_entries = Trail(), 0

    @asynccontextmanager
    async def newest(self, age_s: float = 0) -> AsyncIterator[Wallet]:
        """The notes after all that a node proves now, or has proven in the last `age_s` seconds.
        Neither they nor the log change in here.

        Errors: those of `ProvenLog.catch_up`.
        """
        async with self._reading:
            # Before the log, because another program may meanwhile save a wallet that is ahead.
            if self._wallet is None:
                self._wallet = await trio.to_thread.run_sync(self._saved)
            if trio.current_time() - self._caught_up_at >= age_s:
                self.view = await self.pool.catch_up()
                self._caught_up_at = trio.current_time()
            await self._scan(self._wallet)
            if self._wallet.running != self.pool.running:  # it was saved from a longer log
                self._wallet = Wallet(self._viewing)
                await self._scan(self._wallet)
            yield self._wallet

    async def trail(self) -> Trail:
        """What an observer has learnt from the log; reads each entry once. Use it in `newest`."""
        while self._trail_entries < len(self.pool.entries):
            await self.pool.read(self._extend_trail)
        return self._trail

    def _extend_trail(self) -> None:
        for wire in self._page_from(self._trail_entries):
            self._trail.read(decode_entry(wire))
            self._trail_entries += 1

    def _page_from(self, first: int) -> list[bytes]:
        return self.pool.entries[first : (first // PAGE_ENTRIES + 1) * PAGE_ENTRIES]

    async def _scan(self, wallet: Wallet) -> None:
        first = wallet.entries
        while wallet.entries < (total := len(self.pool.entries)):
            self._progress(SCANNING, wallet.entries - first, total - first)
            await self.pool.read(lambda: wallet.read(self._page_from(wallet.entries)))
        if wallet.entries > first:
            await trio.to_thread.run_sync(self._save, wallet)

    def _saved(self) -> Wallet:
        try:
            return Wallet.from_bytes(self._viewing, self.pool.cache.get(self._file))
        except WalletUnreadable:
            return Wallet(self._viewing)

    def _save(self, wallet: Wallet) -> None:
        self.pool.cache.put(self._file, wallet.to_bytes())
