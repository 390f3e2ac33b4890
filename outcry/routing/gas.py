"""The price of gas: EIP-1559 fees by urgency, the data fee of rollups, and access lists.

The tip is the median of a percentile over recent blocks. The data fees of the OP Stack and of
Arbitrum were tested only against stand-ins.
"""

from dataclasses import dataclass
from statistics import median_low
from typing import Any, Literal

import msgspec

from outcry.client.evm.rpc import integer
from outcry.client.faults import ChainRefused, ChainUnreachable, NodeMisbehaved, Reverted
from outcry.primitives.evm.gas import OP_ORACLE
from outcry.primitives.secp256k1 import ADDRESS_BYTES, checksum_address
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, field, from_hex, items, to_hex

HISTORY_BLOCKS = 20
USED_PERCENT_MIN = 5  # the tips of an emptier block say nothing about competition
TIP_WEI_MIN = 10**6  # builders pass over a transaction that pays them nothing
BASE_FEE_FACTOR = 2  # outlasts five full blocks; only the block's own base fee is paid
TREND_PERCENT_MIN = 10  # a smaller change of the base fee is "steady"
SWAP_BYTES = 700  # of a usual swap's transaction
SLOT_BYTES = 32

# `ArbGasInfo` of Arbitrum.
ARBITRUM_ORACLE = (0x6C).to_bytes(ADDRESS_BYTES)

Urgency = Literal["low", "normal", "high", "urgent"]
PERCENTILES: dict[Urgency, int] = {"low": 10, "normal": 50, "high": 80, "urgent": 95}


@dataclass(frozen=True)
class GasFees:
    """Gas prices in wei: the next block's base fee, the priority fee, and the maximum total."""

    base: int
    tip: int
    fee_max: int


@dataclass(frozen=True)
class GasReport:
    """Gas fee estimates as of one block.

    `trend_percent` compares the base fee with its recent average. `data_fee` is the extra fee, in
    wei, that a rollup charges for a typical swap.
    """

    block: int
    fees: dict[Urgency, GasFees]
    trend_percent: float
    data_fee: int

    @property
    def trend(self) -> Literal["rising", "steady", "falling"]:
        """Whether the base fee has recently been rising, falling or steady."""
        if abs(self.trend_percent) < TREND_PERCENT_MIN:
            return "steady"
        return "rising" if self.trend_percent > 0 else "falling"


class _FeeHistory(msgspec.Struct, rename="camel"):
    base_fee_per_gas: list[str] | None = None
    gas_used_ratio: list[float] | None = None
    reward: list[list[str]] | None = None


class GasOracle:
    """Estimates fees from the newest blocks. Errors: those of `ChainReader`."""

    def __init__(self, chain: ChainReader) -> None:
        self._chain = chain
        self._last: tuple[bytes, list[int], list[int]] | None = None
        self._rollup_oracles: list[bytes] | None = None

    async def fees(self, urgency: Urgency, block: EvmBlock) -> GasFees:
        """Estimate the fees for a transaction sent after this block."""
        bases, tips = await self._history(block)
        tip = max(TIP_WEI_MIN, tips[list(PERCENTILES).index(urgency)])
        return GasFees(bases[-1], tip, BASE_FEE_FACTOR * bases[-1] + tip)

    async def data_fee(self, size_bytes: int, block: EvmBlock) -> int:
        """Return a rollup's L1 data fee in wei for a transaction of this size, or 0 on an L1."""
        chain = self._chain
        if self._rollup_oracles is None:
            known = OP_ORACLE, ARBITRUM_ORACLE
            self._rollup_oracles = [one for one in known if await chain.code(block, one)]
        try:
            if OP_ORACLE in self._rollup_oracles:
                function = "getL1FeeUpperBound(uint256)"
                return int((await chain.read(block, OP_ORACLE, function, "uint256", size_bytes))[0])
            if ARBITRUM_ORACLE in self._rollup_oracles:
                [prices] = await chain.read(
                    block, ARBITRUM_ORACLE, "getPricesInWei()", "uint256[6]"
                )
                return int(prices[0] + prices[1] * size_bytes)  # of a transaction, and of a byte
        except (ChainRefused, Reverted):
            pass  # an older rollup, or a local fork without its precompiles
        return 0

    async def report(self, block: EvmBlock) -> GasReport:
        """Return the fee estimates for every urgency level, and the trend of the base fee."""
        bases, _ = await self._history(block)
        trend_percent = 100 * (bases[-1] * len(bases) / sum(bases) - 1) if any(bases) else 0.0
        fees = {urgency: await self.fees(urgency, block) for urgency in PERCENTILES}
        data_fee = await self.data_fee(SWAP_BYTES, block)
        return GasReport(block.number, fees, round(trend_percent, 1), data_fee)

    async def _history(self, block: EvmBlock) -> tuple[list[int], list[int]]:
        """The base fees up to that of the next block, and the median tip at each percentile."""
        if self._last is None or self._last[0] != block.hash:
            rpc, count = self._chain.rpc, min(HISTORY_BLOCKS, block.number + 1)
            request = "eth_feeHistory", hex(count), hex(block.number), [*PERCENTILES.values()]
            try:
                history = msgspec.convert(await rpc.call(*request), _FeeHistory)
            except (ChainRefused, msgspec.ValidationError):
                history = _FeeHistory()
            bases = [integer(fee) for fee in history.base_fee_per_gas or ()] or [block.base_fee]
            rows = [
                [integer(tip) for tip in row]
                for used, row in zip(
                    history.gas_used_ratio or (), history.reward or (), strict=False
                )
                if 100 * used >= USED_PERCENT_MIN and len(row) == len(PERCENTILES)
            ] or [[integer(await rpc.call("eth_maxPriorityFeePerGas"))] * len(PERCENTILES)]
            self._last = block.hash, bases, [median_low(tips) for tips in zip(*rows, strict=True)]
        return self._last[1:]


async def access_list(
    chain: ChainReader, block: EvmBlock, call: ContractCall, sender: bytes
) -> list[dict[str, Any]]:
    """A call's access list (EIP-2930) if it saves gas; otherwise, or if unsupported, none."""
    request, number = call.request(sender), hex(block.number)
    try:
        answer = await chain.rpc.call("eth_createAccessList", request, number)
        entries = [
            {"address": checksum_address(address), "storageKeys": [to_hex(one) for one in slots]}
            for address, slots in map(_access_entry, items(field(answer, "accessList")))
            if address not in (sender, call.to)  # these are warm without paying for an entry
        ]
        # A slot saves 100 gas, and its bytes cost a rollup's sender more than that.
        if not entries or await GasOracle(chain).data_fee(SLOT_BYTES, block):
            return []
        listed = await chain.rpc.call("eth_estimateGas", request | {"accessList": entries}, number)
        return entries if integer(listed) < await chain.estimate(block, call, sender) else []
    except (ChainRefused, ChainUnreachable, NodeMisbehaved, Reverted):
        return []


def _access_entry(found: Any) -> tuple[bytes, list[bytes]]:
    address = from_hex(field(found, "address"))
    slots = [from_hex(slot) for slot in items(field(found, "storageKeys"))]
    if len(address) != ADDRESS_BYTES or any(len(slot) != SLOT_BYTES for slot in slots):
        raise NodeMisbehaved("the EVM endpoint", "a malformed access list")
    return address, slots
