"""What a vault pays after dropped rollup blocks have caused a loss; see `contracts/v3/losses.vy`.

    if losses := exits.losses():
        losses.forecast(owner, token, units)      # before a payment
        losses.settled(tx)                        # after it

Synchronous: run it in a thread.
"""

from typing import Any, NamedTuple

import msgspec
from web3 import Web3

from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import Event, Log, RpcRefused, ask, view

SETTLED = Event("Settled(address indexed,uint256,uint256,uint256,uint256)")


class NetPayment(NamedTuple):
    """Of the `units` that were owed, a debt is `deducted`, and the holder is `paid` a part."""

    units: int
    deducted: int
    paid: int

    @property
    def loss(self) -> int:
        """The holder's share of the loss."""
        return max(0, self.units - self.deducted - self.paid)


class Holder(NamedTuple):
    """An address's remaining `debt`, its `claims` after deductions, and what it was `paid`."""

    debt: int
    claims: int
    paid: int


class _ContractLog(Log, frozen=True):
    address: str


class _Receipt(msgspec.Struct):
    logs: list[_ContractLog]


class Losses:
    """The losses of a vault whose rollup blocks were `dropped` from this number on.

    A token with a loss is not paid before `charges_until_s`. Errors of all methods: `ChainFault`.
    """

    def __init__(self, web3: Web3, vault: str, guard: str, dropped: int) -> None:
        self._web3, self._vault = web3, vault
        self.guard, self.dropped = guard, dropped
        self.charges_until_s: int = self._view("charges_until()(uint256)")
        self._overpaid: dict[int, int] = {}

    def overpaid(self, token: int) -> int:
        """Return the units that the dropped rollup blocks have paid."""
        if token not in self._overpaid:
            question = "overpaid(uint256)(uint256)", token
            self._overpaid[token] = view(self._web3, self._vault, *question)
        return self._overpaid[token]

    def charged(self, number: int) -> int:
        """Return a bit for each withdrawal of a dropped rollup block that counts as a debt."""
        return int(self._view("charged(uint256)(uint256)", number))

    def holder(self, account: bytes, token: int) -> Holder:
        """Return the guard's record of an address."""
        function = "holders(address,uint256)(uint256,uint256,uint256)"
        return Holder(*self._view(function, account, token))

    def due(self, account: bytes, token: int, units: int = 0) -> int:
        """Return what the vault would pay now for `units`, with all that there is to collect."""
        if not self.overpaid(token):
            return units
        return int(self._view("due(address,uint256,uint256)(uint256)", account, token, units))

    def forecast(self, account: bytes, token: int, units: int) -> NetPayment:
        """Return what would become of a payment now. Later charges can change that."""
        deducted = min(units, self.holder(account, token).debt)
        paid = self.due(account, token, units) - self.due(account, token)
        return NetPayment(units, deducted, paid)

    def settled(self, tx: str) -> list[NetPayment]:
        """Return a transaction's payments from the vault in tokens with a loss, in their order."""
        try:
            receipt = ask(self._web3, "eth_getTransactionReceipt", [tx], _Receipt)
        except RpcRefused as fault:
            raise ChainContradiction(f"the endpoint does not show a receipt: {fault}") from None
        return [
            NetPayment(*SETTLED.read(log)[2:])
            for log in receipt.logs
            if log.address.lower() == self.guard.lower() and log.topics[:1] == [SETTLED.topic]
        ]

    def _view(self, function: str, *arguments: Any) -> Any:
        return view(self._web3, self.guard, function, *arguments)
