"""Issues tokens, and finds the funded owner for whom a request counts.

    token = sessions.sign_in(request).token
    client = sessions.identify(address, headers)    # a `SignedIn` if they have a valid token

A token only says who has signed. The key and the money are looked up whenever something is
counted, so a token is worthless once either is gone. The money is that of the allowance of work,
in which a balance that is passed from owner to owner never counts twice.

The secret lasts for one run of one node: there is nothing to store, rotate or share.
"""

import secrets
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import lru_cache, partial
from typing import Final, NamedTuple

import jwt

from outcry.answers.sign_in import TOKEN_CHARS_MAX, AccessToken, SignInChallenge, SignInRequest
from outcry.exchange.work.allowance import SCALE
from outcry.exchange.work.allowances import Allowances
from outcry.node.api.allowance import SignedIn, client_key
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.sign_in.faults import ForeignDomain, NotFunded, SignInRefused
from outcry.node.api.sign_in.message import read_message
from outcry.node.api.sign_in.nonces import Nonces
from outcry.node.api.texts import hexed, unhexed
from outcry.node.config import LOCAL_HOSTS
from outcry.primitives.faults import RemoteFault

TOKEN_S: Final = 900  # later, its requests count by address again
VERIFIED_ITEMS_MAX: Final = 8_192  # tokens that are remembered; others are verified again
_ALGORITHM: Final = "HS256"
_BEARER: Final = b"bearer "
# `LOCAL_HOSTS` name every node, so a message for one of them counts only from these clients.
_LOCAL_CLIENTS: Final = frozenset(map(client_key, ("127.0.0.1", "::1")))


class _Session(NamedTuple):
    """The claims of a token. `key` is empty if the wallet has signed."""

    account: bytes
    key: bytes
    expires_s: int


class Sessions:
    """The sign-ins at one node."""

    def __init__(self, node: NodeInterface, clock: Callable[[], float] = time.time) -> None:
        api = node.config.api
        self._node = node
        self._clock = clock
        self._cents_min = api.sign_in_cents
        # Never the header Host: a node that passes a trader's signature on could write any.
        self._hosts = api.sign_in_hosts()
        self._secret = secrets.token_bytes(32)
        self._nonces = Nonces()
        self._session_of = lru_cache(VERIFIED_ITEMS_MAX)(self._verify)

    def challenge(self) -> SignInChallenge:
        """Return what a client needs to write its message."""
        nonce = self._nonces.issue(int(self._clock()))
        return SignInChallenge(nonce, self._node.genesis.exchange.chain_id, self._cents_min)

    def sign_in(self, request: SignInRequest, address: str = "") -> AccessToken:
        """Exchange a signed message, which came from `address`, for a token.

        Errors: `BadRequest`, `ForeignDomain`, `TooManyRequests`, and those of `_funded_owner`.
        """
        message, now_s = read_message(request.message), int(self._clock())
        key = unhexed(request.key) if request.key else b""
        is_local = message.host in LOCAL_HOSTS and address in _LOCAL_CLIENTS
        if not is_local and message.host not in self._hosts:
            raise ForeignDomain(message.host)
        if message.chain_id != self._node.genesis.exchange.chain_id:
            raise SignInRefused("the message names another chain than this network's")
        if message.begins_s > now_s:
            raise SignInRefused("the message is not valid yet")
        if not message.is_signed(unhexed(request.signature), key, self._node.network):
            raise SignInRefused(f"the {'key' if key else 'wallet'} has not signed this message")
        expires_s = now_s + TOKEN_S
        if message.expires_s is not None:
            expires_s = min(expires_s, message.expires_s)
        owner = self._funded_owner(_Session(message.account, key, expires_s))
        self._nonces.use(message.nonce, owner, now_s)
        claims = {"sub": hexed(message.account), "key": key.hex(), "exp": expires_s}
        return AccessToken(jwt.encode(claims, self._secret, _ALGORITHM), owner, expires_s - now_s)

    def identify(self, address: str, headers: Iterable[tuple[bytes, bytes]]) -> str:
        """Return the client of a request. A token that does not count is no error."""
        for name, value in headers:
            if name == b"authorization":
                scheme, token = value[: len(_BEARER)], value[len(_BEARER) :]
                if scheme.lower() == _BEARER and len(token) <= TOKEN_CHARS_MAX:
                    with suppress(RemoteFault):
                        return self.signed_in(address, token.decode("latin-1"))
                break
        return address

    def signed_in(self, address: str, token: str) -> SignedIn:
        """Return the client that shows `token`. Errors: those of `_funded_owner`."""
        session = self._session_of(token)
        return SignedIn(address, self._funded_owner(session), partial(self._is_valid, session))

    def _verify(self, token: str) -> _Session:
        """Check a token's signature. The result is cached, so `_funded_owner` checks its time."""
        try:
            claims = jwt.decode(token, self._secret, [_ALGORITHM], options={"verify_exp": False})
        except jwt.PyJWTError:
            raise SignInRefused(
                "the token is from another node, or from before this one's start"
            ) from None
        return _Session(unhexed(claims["sub"]), bytes.fromhex(claims["key"]), claims["exp"])

    def _is_valid(self, session: _Session) -> bool:
        try:
            self._funded_owner(session)
        except RemoteFault:
            return False
        return True

    def _funded_owner(self, session: _Session) -> str:
        """Return the address of the owner for whom a session counts now.

        Errors: `SignInRefused`, `UnknownAccount`, `KeyNotAuthorized`, `NotFunded`.
        """
        if session.expires_s <= self._clock():
            raise SignInRefused("the sign-in has expired")
        exchange = self._node.exchange
        account = exchange.accounts.known(session.account)
        if session.key:
            key = account.key(session.key)
            key.check(key.scope, exchange.time_ms)
        cents = exchange.context.the(Allowances).table.of(account).funds // SCALE
        if cents < self._cents_min:
            raise NotFunded(
                f"this node asks for {self._cents_min:,} cents in the exchange, and the owner has "
                f"{cents:,} by the last rollup block and its deposits since"
            )
        return hexed(account.owner.address)
