"""The node's own account at the exchange, with which it relays, reports and liquidates.

    account = CarryingAccount(node)
    await account.authorize()
    sent = await account.send([[spend, spend], [spend]])       # an envelope for each list

Its trading key follows one way from the node's EVM key, so there is no further secret to keep.
"""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Final

import trio

from outcry.exchange.money.void_bonds import VoidBonds
from outcry.features.funds.types.actions import BuyShares
from outcry.features.notes.service.faults import CarrierBusy
from outcry.features.notes.types.actions import Spend
from outcry.node.own_account import OwnAccount, Sent, refusal_in
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX

if TYPE_CHECKING:
    from outcry.node.node import Node

_KEY: Final = "outcry/carrier-key/1"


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


class CarryingAccount(OwnAccount):
    """The node's own account, with a key that may carry proofs. Errors: `CarrierBusy`."""

    def __init__(self, node: "Node") -> None:
        key = SigningKey(digest(_KEY, node.network, node.keys.evm))
        super().__init__(node, node.keys.evm_key().address, key, Spend.scope)

    def busy(self, reason: str) -> CarrierBusy:
        return CarrierBusy(reason)

    def has_bond(self) -> bool:
        """Whether the account is there, and could pay for a wrong proof."""
        account = self._exchange.accounts.get(self.address)
        return account is not None and self._exchange.context.the(VoidBonds).has_bond(account)

    async def send(self, loads: Sequence[Sequence[Spend | BuyShares]]) -> list[Sent | CarrierBusy]:
        """Hand the node an envelope for each load; what became of it."""
        horizon = self._horizon()
        wires, envelopes = [], []
        for load in loads:
            last_valid = min(horizon, max(spend.last_valid for spend in load))
            wire, sent = self._envelope([*load], last_valid, self._groups.newest)
            wires.append(wire)
            envelopes.append(sent)
            await trio.lowlevel.checkpoint()
        reasons = map(refusal_in, await self._submit(wires))
        return [
            self.busy(why) if why else sent for why, sent in zip(reasons, envelopes, strict=True)
        ]
