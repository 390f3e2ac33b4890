"""Signs authorizations, and renews an expired trading key when the next envelope is sent.

An owner's key is authorized for some time. The wallet has the owner's EVM key as well. So it lets
the trading key act again, as before and no more, instead of refusing from one day to the next all
that a bot or a person does. A key that the owner has revoked stays revoked, and a broker's is the
owner's to renew.

What the key could do before is never a node's word. It comes from a proof, and the renewal takes
the sequence after that proof's. So if a node has shown an outdated one, the renewal is void.
"""

from abc import abstractmethod
from collections.abc import Awaitable, Callable
from functools import partial
from typing import NamedTuple, TypeVar

import trio

from outcry.answers.accounts import KeyView
from outcry.client.amounts import milliseconds
from outcry.client.envelopes.expiry import bounded_time_ms
from outcry.client.envelopes.intents import Intent
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission, Submitter
from outcry.client.envelopes.versions import require_live_rules
from outcry.client.faults import AmountOffGrid, RefusedByNode
from outcry.client.logs import get_logger
from outcry.client.orders.grants import Grants
from outcry.client.viewer import Viewer
from outcry.client.wallet import AUTHORIZED_S, Wallet
from outcry.exchange.envelope import NOBODY, Scope, envelope_id, sign_authorization
from outcry.exchange.types.faults import KeyNotAuthorized, UnknownAccount
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.text.wording import duration_text

log = get_logger(__name__)

_MAY_NOT_CHAT = "E807"  # likewise, as a room says it

T = TypeVar("T")


class Renewal:
    """The lock for renewing one wallet's key, and the count of renewals in this process."""

    def __init__(self) -> None:
        self.lock = trio.Lock()
        self.count = 0


class Authorization(NamedTuple):
    """What an owner has allowed a key, as of the authorization with `sequence`.

    `scope` is None for a key that was never authorized, and empty for one that was revoked.
    """

    sequence: int
    scope: Scope | None
    subaccount: int = 0
    expires_ms: int = 0


class Renewing(Viewer):
    """The methods of `Trader` that sign with a wallet's trading key, and renew it if needed."""

    wallet: Wallet
    _submitter: Submitter
    _renewal: Renewal

    @abstractmethod
    async def confirm(self, sent: Submission | bytes) -> object:
        """Wait until all that was sent is done."""

    @property
    def key(self) -> KeyView | None:
        """The trading key's authorization, as last read while sending an order, or None until
        then.
        """
        return self._submitter.listed if self._has_own_key else None

    @property
    def key_renewals(self) -> int:
        """The number of times the trading key has been renewed since you connected."""
        return self._renewal.count

    @property
    def acts_for_others(self) -> bool:
        """Whether the account belongs to another owner."""
        return self._submitter.holder != self.wallet.account

    @property
    def _has_own_key(self) -> bool:
        return self._submitter.public == self.wallet.trading.public

    @property
    def _grants(self) -> Grants:
        return Grants(self.wallet, self.network)

    async def _grant(
        self, key: bytes, wanted: Authorization, valid_s: float, broker: bytes = NOBODY
    ) -> Submission:
        """Sign and send the authorization that follows `wanted.sequence`, with its terms.

        Errors: `AmountOffGrid`; those of `Submitter.deliver`.
        """
        await require_live_rules(self._nodes)
        status, scope, sequence = await self.status(), wanted.scope or Scope(0), wanted.sequence + 1
        now_ms = bounded_time_ms(self.genesis, status.time_ms)
        if not 0 <= (expires_ms := now_ms + milliseconds(valid_s)) <= AMOUNT_MAX:
            most = duration_text(AMOUNT_MAX - now_ms)
            raise AmountOffGrid(f"no key can be valid for that time; give 0 to {most}")
        wire = sign_authorization(
            self.wallet.evm,
            self.genesis.domain(),
            key,
            scope,
            expires_ms,
            sequence,
            subaccount=wanted.subaccount,
            broker=broker,
        )
        self._grants.note(sequence, key, scope)
        owner = self._submitter.acting_for(self.wallet.account, self.wallet.account)
        intent = Intent(owner, (), LIFETIME_BLOCKS)
        self._submitter.lately.note(intent, envelope_id(wire, self.network), wire)
        return await self._submitter.deliver(wire, status.height + LIFETIME_BLOCKS)

    async def _own_authorization(self) -> Authorization:
        """The authorization of the wallet's trading key: what a proof and the wallet both allow."""
        public = self.wallet.trading.public
        signed = self._grants.scope_of(public)
        if (await self.account(self.wallet.account)).authorization_sequence < 0:
            return Authorization(-1, signed)  # if that is false, sequence 0 is void
        owner = await self._proofs.existing(self.wallet.account)
        if (key := owner.key(public)) is None:
            return Authorization(owner.sequence, signed)
        scope = Scope(key.scope if signed is None else key.scope & signed)
        return Authorization(owner.sequence, scope, key.subaccount, key.expires_ms)

    async def _submit_intent(self, intent: Intent) -> Submission:
        """Have an intent accepted, after renewing the key if need be."""
        return await self._renewing(partial(intent.by.submit, intent))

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
        if self.acts_for_others or not self._has_own_key:
            return False
        async with self._renewal.lock:
            if self._renewal.count == before:
                time_ms = (await self.status()).time_ms
                listed = await self._listed()
                if listed is None or not listed.scope or listed.expires_ms >= time_ms:
                    return False
                held = await self._own_authorization()
                if not held.scope or not 0 < held.expires_ms < time_ms:
                    return False
                await self.confirm(
                    await self._grant(self.wallet.trading.public, held, AUTHORIZED_S)
                )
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
