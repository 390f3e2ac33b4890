"""Plans the transactions that pay the withdrawals of a rollup block. Synchronous, for threads.

The vault's `claim_all` gives each payment `PAYMENT_GAS_MAX`, and succeeds even if one fails. So an
estimate alone may be too low. Under Amsterdam a new holder costs more than that gas: only the
transaction's reservoir (EIP-8037), which reaches every call in full, can pay for it.

A gas limit above 2^24 makes that reservoir, and the account must own the price of all of it. If the
endpoint refuses the transaction, each new holder is paid separately. A receiver of coins who adds a
delegation just before the payment can use up the reservoir, at the sender's cost.
"""

from collections.abc import Sequence
from typing import Any

import msgspec
from web3 import Web3
from web3.types import TxParams

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import withdrawal_leaf
from outcry.primitives.evm.gas import EXECUTION_GAS_MAX, state_factor
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.deployment import Deployment
from outcry.settlement.publication import PublishedWithdrawal
from outcry.settlement.reading import decoded, is_delegation, read_code
from outcry.settlement.sender import Call, Sender

PAYOUTS_PER_TRANSACTION_MAX = 64  # with less gas than a transaction may have anywhere
PAYMENT_GAS_MAX = 100_000  # of contracts/withdrawals.vy; what is not used is not paid for


class Batch(msgspec.Struct, frozen=True):
    """Withdrawals for one transaction, a bit for each, and the gas for new state that they get.

    `reservoir` is None on a chain where a payment's own gas suffices for that.
    """

    wanted: int
    reservoir: int | None


def places_in(bits: int) -> list[int]:
    """The places of the set bits, from the lowest."""
    return [place for place in range(bits.bit_length()) if bits >> place & 1]


class PayoutPlanner:
    """Makes the calls by which `sender` has the `withdrawals` of rollup block `number` paid."""

    def __init__(
        self,
        web3: Web3,
        sender: Sender,
        deployment: Deployment,
        number: int,
        withdrawals: Sequence[PublishedWithdrawal],
    ) -> None:
        self.number = number
        self._web3 = web3
        self._sender = sender
        self._deployment = deployment
        self._withdrawals = withdrawals
        self._table = [(one.account, one.token, one.units, one.fee) for one in withdrawals]

    def receiver_code(self, place: int) -> bytes:
        """The receiver's code that this payment runs; only coins run any."""
        one = self._withdrawals[place]
        tokens = self._deployment.tokens  # no later token is the coin
        is_coin = one.token < len(tokens) and tokens[one.token].is_coin
        return read_code(self._web3, one.account) if is_coin else b""

    def groups(self, codes: dict[int, bytes]) -> list[dict[int, bytes]]:
        """Divide `codes`: first the tokens of the founding, then each later token by itself.

        If a token refuses to pay the sender's fees, the whole transaction reverts.
        """
        found: dict[int, dict[int, bytes]] = {0: {}}
        for place, code in codes.items():
            token = self._withdrawals[place].token
            found.setdefault(0 if token < len(self._deployment.tokens) else token, {})[place] = code
        return list(found.values())

    def batches(self, codes: dict[int, bytes]) -> list[Batch]:
        """Divide withdrawals, given as `receiver_code` by place, among transactions.

        Code may behave while it is tried, and burn gas then. So contracts are left out. Accounts
        with a delegation come last, and get no reservoir, which their code could use up.
        """
        plain = [place for place, code in codes.items() if not code]
        delegated = [place for place, code in codes.items() if is_delegation(code)]
        probe_gas, batches = self._sender.probe_gas(), []
        for places, state_gas in ((plain, probe_gas), (delegated, 0)):
            for at in range(0, len(places), PAYOUTS_PER_TRANSACTION_MAX):
                some = places[at : at + PAYOUTS_PER_TRANSACTION_MAX]
                reservoir = len(some) * state_gas if state_factor(probe_gas) > 1 else None
                batches.append(Batch(sum(1 << place for place in some), reservoir))
        return batches

    def payable(self, batch: Batch) -> int:
        """A bit for each withdrawal of the batch that the vault would pay now."""
        question: TxParams = {
            "from": checksum_address(self._sender.address),  # gets the fees
            "to": checksum_address(self._deployment.vault_bytes),
            "data": self._call("claim_all", self._table, batch.wanted).data,
        }
        if batch.reservoir is not None:
            question["gas"] = self._gas_with(batch.reservoir)
        return int(decoded(["uint256"], self._web3.eth.call(question).hex())[0])

    def claim_all(self, batch: Batch) -> Call:
        """The call that pays a batch, with enough gas even if each payment burns all of its own."""
        call = self._call("claim_all", self._table, batch.wanted)
        if batch.reservoir:
            return msgspec.structs.replace(call, gas=self._gas_with(batch.reservoir))
        gas = self._sender.gas_of(call) + batch.wanted.bit_count() * PAYMENT_GAS_MAX
        return msgspec.structs.replace(call, gas=min(gas, EXECUTION_GAS_MAX))

    def claim(self, place: int) -> Call:
        """The call that pays one withdrawal, and needs no reservoir."""
        leaves = [withdrawal_leaf(self.number, at, *row) for at, row in enumerate(self._table)]
        return self._call("claim", place, *self._table[place], keccak_tree.proof(leaves, place))

    def _gas_with(self, reservoir: int) -> int:
        return min(EXECUTION_GAS_MAX + reservoir, self._sender.block_gas())

    def _call(self, function: str, *arguments: Any) -> Call:
        data = artifacts.load("Vault").calldata(function, self.number, *arguments)
        return Call(self._deployment.vault_bytes, data)
