"""Queries about issuers, claims and requirements."""

from outcry.client.namespace import Namespace
from outcry.features.credentials.types import queries
from outcry.features.credentials.types.errors import NoCredentials
from outcry.features.credentials.types.queries import IssuerView, OwnerClaimsView, RestrictionsView


class CredentialsViewer(Namespace):
    """The SDK's queries about credentials. docs/trading/credentials.md has the rules."""

    async def issuers(self) -> list[IssuerView]:
        """Return the admitted credential issuers, oldest first.

        Errors: `NoCredentials`.
        """
        found = await self._query(queries.ISSUERS)
        if not found.is_available:
            raise NoCredentials("credentials need staking")
        return found.issuers

    async def claims_of(self, account: bytes) -> OwnerClaimsView:
        """Return the valid claims of an account's owner, and the status of the latest showing."""
        return await self._query(queries.CLAIMS, address=f"0x{account.hex()}")

    async def restrictions(self) -> RestrictionsView:
        """Return the markets and community rooms that require a claim."""
        return await self._query(queries.RESTRICTIONS)
