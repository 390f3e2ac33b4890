"""Reading about the files that validators store."""

from msgspec.structs import astuple

from outcry.client.namespace import Namespace
from outcry.features.leases import types


class LeasesView(types.LeasesOfAccount, frozen=True):
    """The files that validators keep for an account."""


class LeasesViewer(Namespace):
    """The SDK's queries about storage leases. docs/trading/files.md has their rules."""

    async def of(self, account: bytes) -> LeasesView:
        """Return an account's leased files, where they are stored, and the price of storage."""
        found = await self._query(types.LEASES, account="0x" + account.hex())
        return LeasesView(*astuple(found))
