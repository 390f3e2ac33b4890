"""Mottos in the SDK: `viewer.mottos` and `trader.mottos`."""

from outcry.client.envelopes.submission import Submission
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.features.mottos.types import (
    HISTORY,
    MOTTO,
    MOTTO_CHARS_MAX,
    MottoChange,
    RemoveMotto,
    SetMotto,
)


class MottosViewer(Namespace):
    """The mottos of all accounts."""

    async def of(self, address: bytes) -> str:
        """An account's motto; empty if it has none."""
        return (await self._query(MOTTO, address="0x" + address.hex())).text

    async def history(self, address: bytes, before: int | None = None) -> list[MottoChange]:
        """A page of an account's mottos, newest first, from below the position `before`."""
        return (await self._query(HISTORY, address="0x" + address.hex(), before=before)).changes


class MottosTrader(MottosViewer, TraderNamespace):
    """The motto of a trader's account."""

    async def set(self, text: str) -> Submission:
        """Replace the motto; an empty text removes it."""
        action = SetMotto(text)
        self._check(action, f"this is no motto; use up to {MOTTO_CHARS_MAX} characters of ASCII")
        return await self._client.batch([action])

    async def vote_to_remove(self, address: bytes) -> Submission:
        """Vote, as a validator's operator, to remove an account's motto."""
        return await self._client.batch([RemoveMotto(address)])
