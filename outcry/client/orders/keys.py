"""Authorizes trading keys, and signs in at nodes with them."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import copy
from typing import Self

from outcry.answers.sign_in import AccessToken
from outcry.client.envelopes.joiner import Joiner
from outcry.client.envelopes.proofs import ProvenAccount
from outcry.client.envelopes.submission import Submission
from outcry.client.orders.renewal import Authorization, Renewing
from outcry.client.transport.sign_in import SignIn
from outcry.client.wallet import AUTHORIZED_S, SCOPE_DEFAULT
from outcry.exchange.envelope import NOBODY, Scope
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest

SPARE_KEY_S = 600  # the lifetime of a key that acts where the trading key lacks the scope


class Keys(Renewing):
    """The methods of `Trader` that authorize keys and sign in."""

    address: bytes
    _number: int
    _is_insisting: bool
    _joiner: Joiner | None

    async def authorize(
        self,
        scope: Scope = SCOPE_DEFAULT,
        valid_s: float = AUTHORIZED_S,
        key: bytes | None = None,
        *,
        broker: bytes = NOBODY,
    ) -> Submission:
        """Authorize the wallet's trading key, or `key`, with `scope` for `valid_s` seconds.

        A scope of 0 revokes the key. The authorization covers all of the wallet's accounts, or only
        the subaccount if this trader acts for one. If someone else holds the key, pass their
        address as `broker`.

        If this takes a right away, `confirm` returns only once a signed state shows that.
        """
        public = self.wallet.trading.public if key is None else key
        told, signed = await self.account(self.wallet.account), self._grants.sequence
        # A node can hold an authorization back. Only a revocation may skip a sequence, since a
        # grant that does so could undo a later revocation from another machine.
        sequence, before = -1 if scope else signed, int(self._grants.scope_of(public) or 0)
        is_own_grant = bool(before)
        if max(told.authorization_sequence, signed) > sequence:
            proven = await self._proofs.existing(self.wallet.account)
            sequence = max(sequence, proven.sequence)
            before |= listed.scope if (listed := proven.key(public)) else 0

        def is_shown_by(owner: ProvenAccount) -> bool:
            now, is_current = owner.key(public), owner.sequence >= max(sequence + 1, signed)
            if now is None:  # as in any state from before another machine has granted it
                return is_current and is_own_grant
            return is_current and not now.scope & ~int(scope)

        wanted = Authorization(sequence, scope, self._number)
        sent = await self._grant(public, wanted, valid_s, broker)
        if (not scope or before & ~int(scope)) and (intent := self._submitter.lately.find(sent.id)):
            intent.is_shown_by = is_shown_by
        return sent

    async def authorize_if_new(self) -> Submission | None:
        """Authorize the wallet's trading key if the account has never had it, or return None.

        Unlike `authorize`, this never restores a key that was revoked, or widens its scope.
        """
        if (await self.account(self.wallet.account)).key(self.wallet.trading.public) is not None:
            return None
        held = await self._own_authorization()
        if held.expires_ms or held.scope == 0:
            return None
        wanted = held._replace(scope=held.scope or SCOPE_DEFAULT)
        return await self._grant(self.wallet.trading.public, wanted, AUTHORIZED_S)

    async def _widen(self, more: Scope, valid_s: float) -> Submission:
        """Add to the scope of the wallet's trading key. Errors: `KeyNotAuthorized` if revoked."""
        held = await self._own_authorization()
        if held.scope == 0:
            raise KeyNotAuthorized(
                "the wallet's trading key was revoked; make another with outcry wallet new-key, "
                "and then run outcry wallet authorize"
            )
        wanted = held._replace(scope=(held.scope or SCOPE_DEFAULT) | more)
        return await self._grant(self.wallet.trading.public, wanted, valid_s)

    async def _with_scope(self, scope: Scope) -> Self:
        """Return a trader whose key has `scope`, without widening the wallet's trading key.

        Unless that has it, a spare key acts for some minutes. It follows from the EVM key, so it is
        stored nowhere, and a thief of the trading key gains nothing.
        """
        if self.acts_for_others or await self._has_scope(self.wallet.trading.public, scope):
            return self
        secret = self.wallet.evm.secret
        spare = SigningKey(digest("outcry/spare-key/1", self.network, secret, bytes([scope])))
        if not await self._has_scope(spare.public, scope, for_s=SPARE_KEY_S // 2):
            owner = copy(self)
            owner._number = 0  # a key's account cannot change, so it is for all of them
            await owner.confirm(await owner.authorize(scope, SPARE_KEY_S, spare.public))
        return self._signing_with(spare)

    async def _has_scope(self, key: bytes, scope: Scope, for_s: int = 0) -> bool:
        """Whether the node says that a key has a scope for that long, or no key is needed."""
        if self._is_insisting:
            return True
        until_ms = (await self.status()).time_ms + 1_000 * for_s
        known = (await self.account(self.address)).key(key)
        return known is not None and not scope & ~known.scope and known.expires_ms > until_ms

    def _signing_with(self, key: SigningKey) -> Self:
        """Return a trader for the same account whose envelopes another key of the owner signs."""
        other = copy(self)
        other._submitter = self._submitter.acting_for(self.address, self._submitter.holder, key)
        other._joiner = None
        return other

    @asynccontextmanager
    async def signed_in(self) -> AsyncIterator[None]:
        """Have nodes count this connection's rate limits by owner during the `with` block.

        Tokens are renewed in the background. While that fails, requests count by IP address.

        Errors: as `access_token`, on entering.
        """
        async with self._sign_in().renewing():
            yield

    async def access_token(self) -> AccessToken:
        """Sign in at the connected node, and return a short-lived token for other HTTP clients.

        Errors: E026 if the owner has too little money; E019 if the node does not know its domain.
        """
        return (await self._sign_in().token())[1]

    def _sign_in(self) -> SignIn:
        account = self.address if self.acts_for_others else self.wallet.account
        return SignIn(self._nodes, self.genesis, self.wallet, account)
