"""Writes and reads the calls of `Aggregator.vy`, and reads its event.

Each hop sells an exact fraction of what the swap holds of a token, so unchanged pools pay the quote
to the unit. For an exact output the swap spends the quoted input. If that buys too little, the
route runs once more within the most input, so the receiver may get a little more. The receiver
cannot be a contract that passes coins on.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from fractions import Fraction
from typing import Any, NamedTuple

from outcry.client.evm.chain import COIN
from outcry.client.faults import NodeMisbehaved
from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.evm.calldata import SELECTOR_BYTES, calldata
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, EvmLog, decoded, from_hex
from outcry.routing.contracts.deployment import SharedContract
from outcry.routing.contracts.faults import (
    AggregatorOutdated,
    ContractDiffers,
    ContractMissing,
    NotASwap,
)
from outcry.routing.intent import SwapOrder
from outcry.routing.router.route import SwapRoute
from outcry.routing.settings import RoutingSettings
from outcry.routing.venues.base import SwapInterface, VenuePool

_HOP = "uint8,address,uint256,address,address,uint256,uint256"
_SWAP = f"address,address,uint256,uint256,uint256,address,uint256,({_HOP})[]"
_EVENT = "address,address,address,uint256,uint256,uint256"
SWAPPED = keccak(f"Swapped(address,{_EVENT})".encode())  # the second topic is the payer


class AggregatorRelease(NamedTuple):
    """An earlier aggregator. It has today's `swap` and event, and fewer ways to call pools."""

    name: str
    address: bytes
    code_hash: bytes
    interfaces: tuple[SwapInterface, ...]


EARLIER_RELEASES = (  # the newest first
    AggregatorRelease(
        "0.3.0",
        bytes.fromhex("De0C017E8d39a404865f538E68ce9CCe09175D8f"),
        bytes.fromhex("611acb410226fae8df8eec9a99308bfe0f991ad2819aae80c75fd94071a8d7dc"),
        (SwapInterface.UNISWAP_V2, SwapInterface.UNISWAP_V3, SwapInterface.BALANCER_V2),
    ),
)


class HopCall(NamedTuple):
    """A `PoolCall` that sells `part / whole` of what the swap holds of `sell` at its turn."""

    interface: int
    contract: bytes
    parameter: int
    sell: bytes
    buy: bytes
    part: int = 1
    whole: int = 1


class SwapCall(NamedTuple):
    """The arguments of a swap. It sells `amount`, and more only to reach `bought_min`."""

    sell: bytes
    buy: bytes
    amount: int
    sold_max: int
    bought_min: int
    receiver: bytes
    expires_s: int
    hops: tuple[HopCall, ...]

    @classmethod
    def decode(cls, data: bytes) -> "SwapCall":
        """The swap in a transaction's data. Errors: `NotASwap`."""
        with suppress(NodeMisbehaved):
            values = _plain(decoded(_SWAP, data[SELECTOR_BYTES:]))
            values[-1] = tuple(HopCall(*_plain(hop)) for hop in values[-1])
            if (swap := cls(*values)).encode() == data:
                return swap
        raise NotASwap("the data is not a swap through the aggregator")

    def encode(self) -> bytes:
        """The data of its transaction."""
        return calldata(f"swap({_SWAP})", *self)

    def at(self, aggregator: bytes) -> ContractCall:
        """The call. If it sells the coin, it pays `sold_max` and gets the rest back."""
        return ContractCall(aggregator, self.encode(), self.sold_max if self.sell == COIN else 0)


class SwapEvent(NamedTuple):
    """What a payer's balance has lost in a swap, and what the receiver's has gained."""

    receiver: bytes
    sell: bytes
    buy: bytes
    sold: int
    bought: int
    expires_s: int

    @classmethod
    def parse(cls, log: EvmLog) -> "SwapEvent":
        """The event in a log with the topic `SWAPPED`. Errors: `NodeMisbehaved`."""
        return cls(*_plain(decoded(_EVENT, log.data)))


class Aggregator(SharedContract):
    """The contract that trades a whole route in one transaction.

    Unless the settings name one, it is the newest that the chain has. Once that is found, `address`
    stays the same, because allowances are given to it.
    """

    def __init__(self, chain: ChainReader, settings: RoutingSettings) -> None:
        super().__init__(chain, "Aggregator", settings.aggregator)
        self._is_named = bool(settings.aggregator)
        self._earlier: AggregatorRelease | None = None

    @property
    def addresses(self) -> set[bytes]:
        """Where aggregators may be. A stored swap or a Safe's proposal can name any of them."""
        return {self.address, self._usual, *(release.address for release in EARLIER_RELEASES)}

    async def verify(self, block: EvmBlock) -> None:
        """Find an aggregator of any release. Errors: `ContractMissing`, `ContractDiffers`."""
        try:
            await super().verify(block)
        except (ContractMissing, ContractDiffers):
            for release in EARLIER_RELEASES:
                address = self.address if self._is_named else release.address
                if keccak(await self._chain.code(block, address)) == release.code_hash:
                    self.address, self._earlier, self._is_verified = address, release, True
                    return
            raise

    async def unsupported(
        self, pools: Iterable[VenuePool], block: EvmBlock
    ) -> dict[str, AggregatorOutdated]:
        """Return the venues of those pools that need a newer aggregator, each with its error."""
        with suppress(ContractMissing, ContractDiffers):  # a quote needs no aggregator
            await self.verify(block)
        if (release := self._earlier) is None:
            return {}
        step = "remove aggregator from routing.toml, then run" if self._is_named else "run"
        return {
            pool.venue: AggregatorOutdated(
                f"the aggregator of Outcry {release.name} cannot trade on {pool.venue}; "
                f"{step} outcry swap deploy"
            )
            for pool in pools
            if pool.call and pool.call.interface not in release.interfaces
        }

    def swap(
        self, order: SwapOrder, route: SwapRoute, receiver: bytes, expires_s: int
    ) -> ContractCall:
        """The call that trades a route on the chain, within the bounds of an order."""
        return SwapCall(
            sell=order.sell.address,
            buy=order.buy.address,
            amount=route.sold,
            sold_max=order.sold_max,
            bought_min=order.bought_min,
            receiver=receiver,
            expires_s=expires_s,
            hops=tuple(_hop_calls(route)),
        ).at(self.address)

    def result(self, logs: Iterable[EvmLog], payer: bytes) -> tuple[int, int]:
        """What a payer has sold and bought in a transaction. Errors: `NodeMisbehaved`."""
        for log in logs:
            if log.address in self.addresses and log.topics == (SWAPPED, word(payer)):
                event = SwapEvent.parse(log)
                return event.sold, event.bought
        raise NodeMisbehaved("the EVM endpoint", "a swap's receipt without its event")


def _hop_calls(route: SwapRoute) -> Iterator[HopCall]:
    """Exact fractions: unchanged pools get the quoted amounts, and a token's last hop takes all."""
    held = Counter[bytes]()
    for hop in route.hops:
        held[hop.sell] += hop.sold
    for hop in route.hops:
        if hop.pool.call is None:
            raise ValueError("a part of the route is not on the chain")
        share = Fraction(hop.sold, held[hop.sell])
        held[hop.sell] -= hop.sold
        yield HopCall(*hop.pool.call, hop.sell, hop.buy, *share.as_integer_ratio())


def _plain(values: Iterable[Any]) -> list[Any]:
    """Decoded values, with addresses as bytes."""
    return [from_hex(one) if isinstance(one, str) else one for one in values]
