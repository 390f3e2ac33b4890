"""The node's own account at the exchange, from which its services send actions.

    account = OwnAccount(node, node.keys.evm_address(), trading_key, Scope.TRADE)
    sent = await account.announce([action])

A trading key is authorized when it is first needed, so a node that sends nothing leaves no trace in
the state. Only that takes the node's EVM key, which may be with a Web3Signer.
"""

from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Final

import trio

from outcry import settlement
from outcry.exchange import envelope_id
from outcry.exchange.envelope import AUTHORIZE, Authorization, seal_envelope, sign_envelope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.exchange.types.receipt import Receipt
from outcry.exchange.types.scopes import NOBODY, Scope
from outcry.node.faults import NotReady, ReceiptMissing
from outcry.node.sync.wire import TOPIC_ENVELOPES
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.node.node import Node

UNDER_WAY_ITEMS_MAX: Final = 500  # envelopes of one key; a restarted node skips so many nonces
LIFETIME_HEIGHTS_MAX: Final = 1_000  # of an envelope; what it has lost can be sent again
KEY_LIFETIME_MS: Final = 30 * 86_400_000  # of an authorization
KEY_LEFT_MS_MIN: Final = 86_400_000  # with less, the key is authorized again before it signs
AUTHORIZING_S_MAX: Final = 10.0  # if that takes longer, the actions that wait are refused
_LOOK_S: Final = 0.02


@dataclass(frozen=True, slots=True)
class Sent:
    """An envelope that the node has submitted to itself."""

    name: bytes
    nonce: int
    last_valid: int


class OwnAccount:
    """The account at the `address` of a node's EVM key, as one trading key with a `scope` uses it.

    Its methods raise `busy` if nothing was sent, or `TransactionRefused` if the signer is away.
    """

    def __init__(self, node: "Node", address: bytes, key: SigningKey, scope: Scope) -> None:
        self.address = address
        self._node = node
        self._domain = node.genesis.domain()
        self._exchange = node.exchange
        self._groups = node.groups
        self._submit = node.submit
        self._key = key
        self._scope = scope
        self._sequence = self._expires_ms = -1  # of the newest authorization that was sent
        self._nonce: int | None = None
        self._authorizing = trio.Lock()

    def busy(self, reason: str) -> RemoteFault:
        """The fault that says why nothing can be sent now."""
        return NotReady(f"this node cannot send from its account: {reason}")

    async def authorize(self) -> None:
        """Authorize the key, unless it is valid for long enough."""
        async with self._authorizing:
            if not self._is_authorized():
                await self._authorize()

    async def _authorize(self) -> None:
        sequence = self._exchange.accounts.known(self.address).sequence + 1
        # Each attempt differs, because nodes pass no message on twice.
        expires_ms = max(self._expires_ms + 1, self._exchange.time_ms + KEY_LIFETIME_MS)
        self._expires_ms = expires_ms
        fields = self.address, 0, self._key.public, NOBODY, int(self._scope), expires_ms, sequence
        signature = await self._sign(AUTHORIZE.encode(self._domain, *fields))
        wire = codec.encode(Authorization(self._domain.network, *fields, signature))
        if sequence == self._sequence and not self._node.members.is_member:
            # Gossip may have lost the last attempt, and this node takes no other while that waits.
            await self._node.p2p.publish(TOPIC_ENVELOPES, codec.encode([wire]))
        else:
            await self._hand_in(wire)
            self._sequence = sequence
        with trio.move_on_after(AUTHORIZING_S_MAX):
            while not self._is_authorized():
                await trio.sleep(_LOOK_S)
            return
        raise self.busy("its key is not authorized yet")

    async def _sign(self, message: bytes) -> bytes:
        if self.address == self._node.keys.evm_account:
            return await trio.to_thread.run_sync(lambda: self._signer.sign_data(message))
        return self._node.keys.evm_key().sign(keccak(message))

    @cached_property
    def _signer(self) -> "settlement.Web3Signer":
        return settlement.Web3Signer(self._node.config.evm.signer, self.address)

    async def seal(self, action: Action) -> Sent:
        """Send what nobody may read before it has its place."""
        return await self._send([action], self._groups.newest)

    async def announce(self, actions: list[Action]) -> Sent:
        """Send what all may read at once, which needs no bond and spares them the opening."""
        return await self._send(actions, 0)

    async def _send(self, actions: list[Action], epoch: int) -> Sent:
        await self.authorize()
        wire, sent = self._envelope(actions, self._horizon(), epoch)
        await self._hand_in(wire)
        return sent

    async def _hand_in(self, wire: bytes) -> None:
        (answer,) = await self._submit([wire])
        if reason := refusal_in(answer):
            raise self.busy(reason)

    def _horizon(self) -> int:
        """The last height at which a new envelope may be valid."""
        return self._exchange.height + LIFETIME_HEIGHTS_MAX

    def is_over(self, sent: Sent) -> bool:
        """Whether an envelope was executed, or never will be."""
        exchange, key = self._exchange, self._standing()
        if exchange.height >= sent.last_valid:
            return True
        if key is None or key.nonces.is_free(sent.nonce):
            return False
        return not exchange.scheduler.count_carried(exchange.accounts.known(self.address))

    def _standing(self) -> TradingKey | None:
        """What the exchange knows of the key."""
        account = self._exchange.accounts.get(self.address)
        return None if account is None else account.keys.get(self._key.public)

    def _is_authorized(self) -> bool:
        key = self._standing()
        if key is not None:
            with suppress(KeyNotAuthorized):
                key.check(self._scope, self._exchange.time_ms + KEY_LEFT_MS_MIN)
                return True
        return False

    def _next_nonce(self) -> int:
        """The first one leaves room for all that may be under way from before a restart."""
        key = self._standing()
        unused = 0 if key is None else key.nonces.next
        if self._nonce is None or key is None or not key.nonces.is_free(self._nonce + 1):
            self._nonce = unused + UNDER_WAY_ITEMS_MAX
        else:
            self._nonce += 1
        return self._nonce

    def _envelope(self, actions: list[Action], last_valid: int, epoch: int) -> tuple[bytes, Sent]:
        """Sealed to the validators of an `epoch`; open if that is 0."""
        network, nonce = self._domain.network, self._next_nonce()
        arguments = self._key, network, self.address, nonce, last_valid, actions
        wire = (
            seal_envelope(*arguments, self._groups.of(epoch))
            if epoch
            else sign_envelope(*arguments)
        )
        return wire, Sent(envelope_id(wire, network), nonce, last_valid)


def refusal_in(answer: Receipt | RemoteFault) -> str:
    """Why the node has not taken its own envelope; empty if it has."""
    if isinstance(answer, Receipt | ReceiptMissing):
        return ""
    return f"its own envelope was refused with {answer.code}"
