"""Files that validators keep for a wallet, so that they outlive the node that took them."""

from pathlib import Path

import trio

from outcry.client.amounts import milliseconds
from outcry.client.envelopes.submission import Submission
from outcry.client.files import measure
from outcry.client.namespace import TraderNamespace
from outcry.features.leases.client.viewer import LeasesView, LeasesViewer
from outcry.features.leases.types import EPOCHS_MAX, LEASE_BYTES_MAX, EndLease, Lease, LeasesFull
from outcry.primitives.ipfs.cid import from_text


class LeasesTrader(LeasesViewer, TraderNamespace):
    """`trader.leases`: storage leases for a wallet's files."""

    async def __call__(self) -> LeasesView:
        """Return an account's leased files, where they are stored, and the price of storage."""
        return await self.of(self._client.address)

    async def lease_file(self, path: str | Path, seconds: float) -> Submission:
        """Lease storage for a file for at least `seconds`, or extend its lease by that long.

        Upload the file to a node first, so that validators can fetch it.

        Errors: OSError; `LeasesFull` if the file is empty or larger than 1 GiB.
        """
        cid, size, pieces = await trio.to_thread.run_sync(measure_lease, Path(path))
        epoch_ms = self._client._known.parameter("epoch_length", self._client.genesis.epoch_ms)
        epochs = max(1, -(-milliseconds(seconds) // max(1, epoch_ms)))
        epochs = min(epochs, EPOCHS_MAX)  # also too many, and the refusal names the longest time
        return await self._client.batch([Lease(cid, size, pieces, epochs)])

    async def end_lease(self, cid: str) -> Submission:
        """End a file's lease, so that validators delete it. There is no refund."""
        return await self._client.batch([EndLease(from_text(cid))])


def measure_lease(path: Path) -> tuple[bytes, int, bytes]:
    """A file's CID, size and pieces. Errors: `LeasesFull` before too much is read; OSError."""
    size = path.stat().st_size
    if not 0 < size <= LEASE_BYTES_MAX:
        raise LeasesFull(f"{size} bytes cannot be leased; choose 1 to {LEASE_BYTES_MAX}")
    return measure(path)
