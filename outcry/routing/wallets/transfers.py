"""The transactions of a wallet's addresses that are no swaps."""

from dataclasses import dataclass

from outcry.client.evm.chain import COIN
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.evm.gas import gas_limit
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock
from outcry.routing.execution.finality import TransactionOutcome
from outcry.routing.execution.outbox import Draft, Outbox
from outcry.routing.faults import SimulationFailed, TradePending
from outcry.routing.gas import GasOracle, Urgency
from outcry.routing.tokens import ChainToken
from outcry.routing.wallets.faults import TransferOpen
from outcry.routing.wallets.signers import TransactionSigner

CALL_BYTES = 400  # of a transaction, for the data fee of rollups


def call_name(sender: bytes, call: ContractCall) -> str:
    """A name for the records of a call."""
    return keccak(sender + call.to + call.data + call.value.to_bytes(32))[:16].hex()


@dataclass(frozen=True)
class ChainTransfer:
    """A payment on the chain."""

    sender: bytes
    receiver: bytes
    token: ChainToken
    units: int

    @property
    def call(self) -> ContractCall:
        """The call that makes it."""
        if self.token.address == COIN:
            return ContractCall(self.receiver, value=self.units)
        data = calldata("transfer(address,uint256)", self.receiver, self.units)
        return ContractCall(self.token.address, data)


@dataclass(frozen=True)
class CallSender:
    """Sends calls that follow from the chain's state, so that a restart plans the same ones."""

    chain: ChainReader
    outbox: Outbox
    gas: GasOracle

    async def gas_wei(self, gas: int, block: EvmBlock, urgency: Urgency = "normal") -> int:
        """The coin that an address must hold to send so much gas."""
        fees = await self.gas.fees(urgency, block)
        return gas_limit(gas) * fees.fee_max + await self.gas.data_fee(CALL_BYTES, block)

    async def check(self, transfer: ChainTransfer, block: EvmBlock) -> None:
        """Simulate a token's transfer.

        Errors: `Reverted`; `SimulationFailed` for a token that returns false instead.
        """
        is_token = transfer.token.address != COIN
        if is_token and await self.chain.call(block, transfer.call, transfer.sender) == bytes(32):
            raise SimulationFailed(f"{transfer.token.symbol} refuses the transfer; ask its issuer")

    async def key(self, sender: bytes, call: ContractCall) -> str:
        """The call's key in the outbox. It stays the same until the sender's nonce is used."""
        nonce = await self.chain.nonce(await self.chain.head(), sender)
        return f"wallets/{call_name(sender, call)}-{nonce}"

    async def send(
        self, signer: TransactionSigner, call: ContractCall, key: str = ""
    ) -> TransactionOutcome:
        """Send a call, or follow it if it waits. Errors: `TransferOpen`, those of `Outbox.call`."""
        key = key or await self.key(signer.address, call)
        try:
            return await self.outbox.call(key, signer, Draft(call))
        except TradePending as fault:
            raise TransferOpen(fault.told()[0]) from None
