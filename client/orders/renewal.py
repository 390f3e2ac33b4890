"""Renews an expired trading key when the next envelope is sent.

An owner's key is authorized for some time. The wallet has the owner's EVM key as well. So it lets
the trading key act again, as before and no more, instead of refusing from one day to the next all
that a bot or a person does. A key that the owner has revoked stays revoked, and a broker's is the
owner's to renew.
"""

from abc import abstractmethod
from collections.abc import Awaitable, Callable
from typing import TypeVar

import trio

from outcry.answers.accounts import KeyView
from outcry.client.envelopes.submission import Submission, Submitter
from outcry.client.faults import RefusedByNode
from outcry.client.logs import get_logger
from outcry.client.viewer import Viewer
from outcry.client.wallet import AUTHORIZED_S, Wallet
from outcry.exchange.envelope import Scope
from outcry.exchange.types.faults import KeyNotAuthorized, UnknownAccount

log = get_logger(__name__)

_MAY_NOT_CHAT = "E807"  # likewise, as a room says it

T = TypeVar("T")


class Renewal:
    """The lock for renewing one wallet's key, and the count of renewals in this process."""

    def __init__(self) -> None:
        self.lock = trio.Lock()
        self.count = 0


class Renewing(Viewer):
    """The methods of `Trader` that sign with a wallet's trading key, and renew it if needed."""

    wallet: Wallet
    _submitter: Submitter
    _renewal: Renewal

    @abstractmethod
    async def authorize(
        self, scope: Scope, valid_s: float = AUTHORIZED_S, key: bytes | None = None
    ) -> Submission:
        """Let a trading key act."""

    @abstractmethod
    async def confirm(self, sent: Submission | bytes) -> object:
        """Wait until all that was sent is done."""

    @abstractmethod
    def subaccount(self, number: int) -> "Renewing":
        """The same client for another account of the wallet."""

    @property
    def key(self) -> KeyView | None:
        """The trading key's authorization, as last read while sending an order, or None until
        then.
        """
        return self._submitter.listed

    @property
    def key_renewals(self) -> int:
        """The number of times the trading key has been renewed since you connected."""
        return self._renewal.count

    @property
    def acts_for_others(self) -> bool:
        """Whether the account belongs to another owner."""
        return self._submitter.holder != self.wallet.account

    async def _renewing(self, send: Callable[[], Awaitable[T]]) -> T:
        """The result of `send`, which is tried again if the key had ended and could be renewed."""
        before = self._renewal.count
        try:
            return await send()
        except RefusedByNode as fault:
            if fault.code not in (KeyNotAuthorized.code, _MAY_NOT_CHAT) or fault.repeated:
                raise
            if not await self._renew(before):
                raise
        return await send()

    async def _renew(self, before: int) -> bool:
        """Whether the key was renewed since the count was `before`, by this call or another."""
        if self.acts_for_others:
            return False
        async with self._renewal.lock:
            if self._renewal.count == before:
                time_ms = (await self.status()).time_ms
                listed = await self._listed()
                if listed is None or not listed.scope or listed.expires_ms >= time_ms:
                    return False
                acting = self.subaccount(listed.subaccount)
                await acting.confirm(await acting.authorize(Scope(listed.scope)))
                self._submitter.listed = await self._listed()
                self._renewal.count += 1
                log.info("trading_key_renewed", ended_ms=listed.expires_ms)
        return True

    async def _listed(self) -> KeyView | None:
        """The trading key as its account has it; None also where there is no account."""
        try:
            found = await self.account(self.wallet.account)
        except RefusedByNode as fault:
            if fault.code != UnknownAccount.code:
                raise
            return None
        return found.key(self.wallet.trading.public)
