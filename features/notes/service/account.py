"""The node's own account at the exchange, with which it relays, reports and liquidates.

    account = CarryingAccount(owner, genesis.domain(), exchange, groups, node.submit)
    await account.authorize()
    sent = await account.send([[spend, spend], [spend]])       # an envelope for each list

Its trading key follows one way from the node's EVM key, so there is no further secret to keep. It
is authorized when it is first needed: a node that carries nothing leaves no trace in the state.
"""

from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Final, TypeAlias

import trio

from outcry.exchange import Exchange, envelope_id
from outcry.exchange.envelope import seal_envelope, sign_authorization, sign_envelope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.exchange.types.receipt import Receipt
from outcry.features.funds.types.actions import BuyShares
from outcry.features.notes.service.faults import CarrierBusy
from outcry.features.notes.types.actions import Spend
from outcry.node.faults import ReceiptMissing
from outcry.node.orders.groups import Groups
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.hashing import digest
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX
from outcry.primitives.secp256k1 import EvmKey

UNDER_WAY_ITEMS_MAX: Final = 500  # spends of one node, and so its envelopes; one more: E161
LIFETIME_HEIGHTS_MAX: Final = 1_000  # of an envelope; a spend that it has lost can be sent again
KEY_LIFETIME_MS: Final = 30 * 86_400_000  # of an authorization
KEY_LEFT_MS_MIN: Final = 86_400_000  # with less, the key is authorized again before it signs
AUTHORIZING_S_MAX: Final = 10.0  # if that takes longer, the spends that wait are refused with E161
_LOOK_S: Final = 0.02
_KEY: Final = "outcry/carrier-key/1"

Submit: TypeAlias = Callable[[list[bytes]], Awaitable[list[Receipt | RemoteFault]]]


@dataclass(frozen=True, slots=True)
class Sent:
    """An envelope that the node has submitted to itself."""

    name: bytes
    nonce: int
    last_valid: int


def loads_of(spends: Sequence[Spend | BuyShares]) -> Iterator[list[Spend | BuyShares]]:
    """The spends in their order, as many together as one envelope can seal."""
    load: list[Spend | BuyShares] = []
    for spend in spends:
        if len(codec.encode([*load, spend])) > PLAIN_BYTES_MAX:
            yield load
            load = []
        load.append(spend)
    if load:
        yield load


class CarryingAccount:
    """The node's own exchange account: that of `owner`, at `address`.

    It seals to `groups`, if the network has any.
    """

    def __init__(
        self, owner: EvmKey, domain: Domain, exchange: Exchange, groups: Groups, submit: Submit
    ) -> None:
        self.address = owner.address
        self._owner = owner
        self._domain = domain
        self._exchange = exchange
        self._groups = groups
        self._submit = submit
        self._key = SigningKey(digest(_KEY, domain.network, owner.secret))
        self._nonce: int | None = None
        self._authorizing = trio.Lock()

    def has_bond(self) -> bool:
        """Whether the account is there, and could pay for a wrong proof."""
        account = self._exchange.accounts.get(self.address)
        return account is not None and self._exchange.context.the(VoidBonds).has_bond(account)

    async def authorize(self) -> None:
        """See to it that the key may carry. Errors: `CarrierBusy`."""
        async with self._authorizing:
            if not self._may_carry():
                await self._authorize()

    async def _authorize(self) -> None:
        sequence = self._exchange.accounts.known(self.address).sequence + 1
        may = Spend.scope, self._exchange.time_ms + KEY_LIFETIME_MS, sequence
        wire = sign_authorization(self._owner, self._domain, self._key.public, *may)
        (answer,) = await self._submit([wire])
        if refusal := _refusal_in(answer):
            raise refusal
        with trio.move_on_after(AUTHORIZING_S_MAX):
            while not self._may_carry():
                await trio.sleep(_LOOK_S)
            return
        raise CarrierBusy("its key is not authorized yet")

    async def send(self, loads: Sequence[Sequence[Spend | BuyShares]]) -> list[Sent | CarrierBusy]:
        """Hand the node an envelope for each load; what became of it."""
        horizon = self._exchange.height + LIFETIME_HEIGHTS_MAX
        wires, envelopes = [], []
        for load in loads:
            last_valid = min(horizon, max(spend.last_valid for spend in load))
            wire, sent = self._envelope([*load], last_valid, self._groups.newest)
            wires.append(wire)
            envelopes.append(sent)
            await trio.lowlevel.checkpoint()
        answers = await self._submit(wires)
        return [
            _refusal_in(outcome) or sent for outcome, sent in zip(answers, envelopes, strict=True)
        ]

    async def seal(self, action: Action) -> Sent:
        """Send what nobody may read before it has its place. Errors: `CarrierBusy`."""
        return await self._send_own([action], self._groups.newest)

    async def announce(self, actions: list[Action]) -> Sent:
        """Send what all may read at once, which spares them the opening. Errors: `CarrierBusy`."""
        return await self._send_own(actions, 0)

    async def _send_own(self, actions: list[Action], epoch: int) -> Sent:
        await self.authorize()
        wire, sent = self._envelope(actions, self._exchange.height + LIFETIME_HEIGHTS_MAX, epoch)
        (answer,) = await self._submit([wire])
        if refusal := _refusal_in(answer):
            raise refusal
        return sent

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

    def _may_carry(self) -> bool:
        key = self._standing()
        if key is not None:
            with suppress(KeyNotAuthorized):
                key.check(Spend.scope, self._exchange.time_ms + KEY_LEFT_MS_MIN)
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


def _refusal_in(answer: Receipt | RemoteFault) -> CarrierBusy | None:
    """What to tell a client if the node has not taken its own envelope."""
    if isinstance(answer, Receipt | ReceiptMissing):
        return None
    return CarrierBusy(f"its own envelope was refused with {answer.code}")
