"""Mottos in the SDK: `viewer.mottos` and `trader.mottos`."""

from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.features.mottos.types import MOTTO, SetMotto


class MottosViewer(Namespace):
    """The mottos of all accounts."""

    async def of(self, account: bytes) -> str:
        """An account's motto; empty if it has none."""
        return (await self._client.query(MOTTO, address="0x" + account.hex())).text


class MottosTrader(MottosViewer, TraderNamespace):
    """The motto of a trader's account."""

    async def set(self, text: str) -> Submission:
        """Replace the motto; an empty text removes it."""
        return await self._client.batch([SetMotto(text)])
