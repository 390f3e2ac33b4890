"""Signs in at nodes, and keeps a fresh token for each of them.

The message is always written here. A wallet derives secret keys from its signatures of certain
texts, so it must never sign a text that a node has chosen.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from typing import Final

import httpx
import trio

from outcry.answers.sign_in import (
    SIGN_IN,
    AccessToken,
    SignInChallenge,
    SignInRequest,
    sign_in_digest,
)
from outcry.client.background import beside
from outcry.client.faults import NodeMisbehaved, NodeUnreachable, RefusedByNode, Unanswered
from outcry.client.logs import get_logger
from outcry.client.transport.http import Nodes
from outcry.client.wallet import Wallet
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.secp256k1 import checksum_address

log = get_logger(__name__)

CHECK_INTERVAL_S: Final = 5.0  # a token that a node no longer counts is replaced within this time
RETRY_S: Final = 30.0  # the pause after a sign-in has failed
RENEWAL_S_MAX: Final = 3_600  # however long a node says that its token is valid


def sign_in_message(endpoint: str, account: bytes, chain_id: int, nonce: str) -> str:
    """Return the EIP-4361 message for a node. It leaves out any password or path of the URL."""
    url = httpx.URL(endpoint)
    domain = url.netloc.decode()
    return (
        f"{domain} wants you to sign in with your Ethereum account:\n"
        f"{checksum_address(account)}\n\n"
        "Count my requests by account. This moves no money.\n\n"
        f"URI: {url.scheme}://{domain}\n"
        "Version: 1\n"
        f"Chain ID: {chain_id}\n"
        f"Nonce: {nonce}\n"
        f"Issued At: {datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"
    )


class SignIn:
    """Gets tokens for `account`: by the wallet if that owns it, otherwise by its trading key."""

    def __init__(
        self, nodes: Nodes, genesis: NetworkGenesis, wallet: Wallet, account: bytes
    ) -> None:
        self._nodes = nodes
        self._genesis = genesis
        self._wallet = wallet
        self._account = account
        self._renew_at: dict[str, float] = {}

    async def token(self, endpoint: str | None = None) -> tuple[str, AccessToken]:
        """Sign in at `endpoint`, or at the first node that answers; that node, and its token.

        Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        try:
            answer = await self._nodes.ask("GET", SIGN_IN.path, only=endpoint)
            endpoint = answer.endpoint
            request = self._signed(endpoint, answer.read(SignInChallenge).nonce)
            answer = await self._nodes.ask("POST", SIGN_IN.path, body=request, only=endpoint)
        except Unanswered as fault:
            raise NodeUnreachable(endpoint or self._nodes.endpoints[0], fault.reason) from None
        return endpoint, answer.read(AccessToken)

    @asynccontextmanager
    async def renewing(self) -> AsyncIterator[None]:
        """Sign in at one node now, and at all beside the body, so that no request waits for it."""
        await self._renew(None)
        try:
            async with beside(self._keep_all):
                yield
        finally:
            self._nodes.tokens.clear()

    def _signed(self, endpoint: str, nonce: str) -> SignInRequest:
        wallet, genesis = self._wallet, self._genesis
        message = sign_in_message(endpoint, self._account, genesis.exchange.chain_id, nonce)
        if self._account == wallet.account:
            return SignInRequest(message, "0x" + wallet.evm.sign_text(message).hex())
        signature = wallet.trading.sign(sign_in_digest(message, genesis.network_id()))
        return SignInRequest(message, "0x" + signature.hex(), "0x" + wallet.trading.public.hex())

    async def _renew(self, endpoint: str | None) -> None:
        endpoint, access = await self.token(endpoint)
        self._nodes.tokens[endpoint] = access.token
        pause_s = min(max(0, access.valid_s // 2), RENEWAL_S_MAX)
        self._renew_at[endpoint] = trio.current_time() + pause_s

    async def _keep_all(self) -> None:
        async with trio.open_nursery() as nursery:
            for endpoint in self._nodes.endpoints:
                nursery.start_soon(self._keep, endpoint)

    async def _keep(self, endpoint: str) -> None:
        while True:
            is_due = self._renew_at.get(endpoint, 0) <= trio.current_time()
            try:
                if is_due or endpoint not in self._nodes.tokens:
                    await self._renew(endpoint)
            except (RefusedByNode, NodeUnreachable, NodeMisbehaved) as fault:
                log.info("sign_in_failed", endpoint=shown(endpoint), code=fault.code)
                await trio.sleep(RETRY_S)
            else:
                await trio.sleep(CHECK_INTERVAL_S)
