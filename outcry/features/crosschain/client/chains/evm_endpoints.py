"""Reads balances and prices from all endpoints of an EVM chain, and sends to all of them."""

from collections.abc import Sequence
from hashlib import shake_128
from statistics import median_low
from typing import Any, NamedTuple

from outcry.client.evm.rpc import SEND, Rpc, integer
from outcry.client.faults import ChainRefused, Reverted
from outcry.evm.faults import EndpointUnfit
from outcry.evm.refusals import is_nonce_taken
from outcry.evm.sending import FEE, FEE_WEI_MAX, TIP
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.endpoints import ChainEndpoints
from outcry.primitives.evm.calldata import calldata, selector
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.evm.gas import OP_ORACLE, gas_limit

OVERSTATED_FACTOR = 2  # one endpoint can raise a price or an estimate by this factor
FEE_FACTOR = 2  # the margin of a fee cap and of a data fee, of which only the real fee is paid
FIXED_PRICE_PERCENT = 125  # the margin of a legacy transaction, which pays all of it
PLAIN_GAS = 21_000  # of a transfer that runs no code, and so needs no margin

_SAMPLE = shake_128().digest(192)  # as long as a token transfer, and incompressible


class EvmTransfer(NamedTuple):
    """A transfer of `units` of a token, or with `asset` "" of the coin."""

    asset: str
    to: str
    units: int

    def fields(self) -> dict[str, Any]:
        """Those of its transaction."""
        if not self.asset:
            return {"to": self.to, "value": hex(self.units), "data": "0x"}
        data = calldata("transfer(address,uint256)", self.to, self.units)
        return {"to": self.asset, "value": "0x0", "data": "0x" + data.hex()}

    async def simulate(self, rpc: Rpc, sender: str) -> None:
        """Raise `Reverted` unless it would succeed. A token may return nothing, as USDT does."""
        result = await rpc.call("eth_call", self.fields() | {"from": sender}, "latest")
        if self.asset and result != "0x" and not integer(result):
            raise Reverted("the transfer", "the token returned false")


class EvmPrices(NamedTuple):
    """Wei for one gas, the `tip` in it (None without EIP-1559), and a rollup's `data_fee`."""

    price: int
    tip: int | None
    data_fee: int

    @property
    def fixed(self) -> int:
        """The gas price of a legacy transaction."""
        return self.price * FIXED_PRICE_PERCENT // 100

    def fields(self) -> dict[str, int]:
        """The fees of a transaction."""
        if self.tip is None:
            return {"gasPrice": self.fixed}
        return {TIP: self.tip, FEE: FEE_FACTOR * self.price}

    def cost(self, gas: int) -> int:
        """The most wei that a transaction with this gas limit needs."""
        return gas * FEE_FACTOR * self.price + self.data_fee


class EvmEndpoints(ChainEndpoints):
    """The endpoints of an EVM chain."""

    def __init__(self, settings: ChainSettings) -> None:
        self.chain_id = int(settings.id.removeprefix("eip155:"))
        super().__init__(settings, lambda url: Rpc([url], self.chain_id))
        self._has_final_state = False

    async def send(self, raw: bytes) -> bool:
        """Give all endpoints a transaction; False if its nonce is taken. Errors: `ChainRefused`."""
        answers, faults = await self._gather(lambda rpc: rpc.call(SEND, "0x" + raw.hex()), enough=1)
        refusals = [fault for fault in faults.values() if isinstance(fault, ChainRefused)]
        if answers or any(is_nonce_taken(fault.sentence) for fault in refusals):
            return bool(answers)
        raise refusals[0] if refusals else self._too_few(faults)

    async def final_block(self, rpc: Rpc) -> str:
        """The tag or number of an endpoint's newest final block."""
        if (confirmations := self._settings.confirmations) is None:
            return "finalized"
        return hex(max(0, integer(await rpc.call("eth_blockNumber")) - confirmations))

    async def check_final_state(self, address: str) -> None:
        """Check that two endpoints can read a balance at the final block, unless they once did.

        Errors: `EndpointUnfit` if one refuses, as a node does that keeps only recent states.
        """

        async def ask(rpc: Rpc) -> int:
            return await read_balance(rpc, address, "", await self.final_block(rpc))

        if self._has_final_state:
            return
        answers, faults = await self._gather(ask, enough=2)
        if len(answers) < 2:
            for rpc, fault in faults.items():
                if isinstance(fault, ChainRefused):
                    need = f"read the state of the final block of {self._settings.name}"
                    raise EndpointUnfit(shown(rpc.urls[0]), need, fault.told()[0])
            raise self._too_few(faults)
        self._has_final_state = True

    async def prices(self) -> EvmPrices:
        """The present prices. Errors: `ChainRefused` if the fee cap would pass `FEE_WEI_MAX`."""
        prices, tips, data_fees = zip(*await self.each(_prices), strict=True)
        if FEE_FACTOR * (price := _bounded(prices)) > FEE_WEI_MAX:
            raise ChainRefused(
                f"gas costs {price} wei on {self._settings.name}; try again when it costs less"
            )
        tip = None if None in tips else min(price, _bounded(tips))
        return EvmPrices(price, tip, FEE_FACTOR * _bounded(data_fees))

    async def gas(self, request: dict[str, Any]) -> int:
        """The gas limit for a call. On Arbitrum it includes the data fee. Errors: `Reverted`."""

        async def estimate(rpc: Rpc) -> int:
            return integer(await rpc.call("eth_estimateGas", request))

        gas = _bounded(await self.each(estimate))
        return gas if gas == PLAIN_GAS else gas_limit(gas)

    async def transfer_gas(self, sender: str, transfer: EvmTransfer) -> int:
        """The gas limit for a transfer. Errors: `Reverted` unless it would succeed."""
        if transfer.asset:
            await self.each(lambda rpc: transfer.simulate(rpc, sender))
        return await self.gas(transfer.fields() | {"from": sender})


async def read_number(rpc: Rpc, contract: str, data: bytes, block: str = "latest") -> int | None:
    """The result of a contract's function; None if the block has no such contract."""
    result = await rpc.call("eth_call", {"to": contract, "data": "0x" + data.hex()}, block)
    return None if result == "0x" else integer(result)


async def read_balance(rpc: Rpc, address: str, asset: str, block: str = "latest") -> int:
    """The units that an address has."""
    if not asset:
        return integer(await rpc.call("eth_getBalance", address, block))
    data = selector("balanceOf(address)") + int(address, 16).to_bytes(32)  # without a slow import
    return await read_number(rpc, asset, data, block) or 0


async def read_nonce(rpc: Rpc, address: str, block: str = "latest") -> int:
    """The number of an address's transactions."""
    return integer(await rpc.call("eth_getTransactionCount", address, block))


async def _prices(rpc: Rpc) -> EvmPrices:
    price = integer(await rpc.call("eth_gasPrice"))
    block = await rpc.call("eth_getBlockByNumber", "latest", False)
    base = block.get("baseFeePerGas") if isinstance(block, dict) else None
    tip = None if base is None else max(1, price - integer(base))
    data_fee = await read_number(rpc, "0x" + OP_ORACLE.hex(), calldata("getL1Fee(bytes)", _SAMPLE))
    return EvmPrices(price, tip, data_fee or 0)


def _bounded(answers: Sequence[int]) -> int:
    """The highest answer, as far as the others support it."""
    return min(max(answers), OVERSTATED_FACTOR * median_low(answers))
