"""What venues on the chain share: a checked factory, the pools of a block, volume from events."""

from abc import abstractmethod
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.primitives.evm.anchors import keccak
from outcry.routing.chain import ChainReader, EvmBlock, EvmLog, from_hex, to_hex
from outcry.routing.multicall import WORD_BYTES, address_in, read_groups, view
from outcry.routing.settings import VenueSettings
from outcry.routing.venues.base import Venue, VenuePool
from outcry.routing.venues.faults import UnexpectedFactory


def event_topic(signature: str) -> str:
    """The first topic of an event, for a filter."""
    return to_hex(keccak(signature.encode()))


class FactoryVenue(Venue):
    """An exchange whose pools come from one factory."""

    swap_event: ClassVar[str]

    def __init__(self, settings: VenueSettings, chain: ChainReader, records: RecordStore) -> None:
        self.name, self.factory = settings.name, parse_address(settings.factory)
        self.settings, self.chain, self.records = settings, chain, records
        self._is_verified = False
        self._last: tuple[object, list[VenuePool]] = None, []

    @abstractmethod
    async def read_pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        """The pools that can trade among these tokens, which are sorted."""

    @abstractmethod
    def traded(self, log: EvmLog, token: bytes, pools: Mapping[bytes, VenuePool]) -> int:
        """How much of a token a `swap_event` has moved. `pools` are by address."""

    def swap_filter(self, pools: Mapping[bytes, VenuePool]) -> dict[str, Any]:
        """The filter for the swaps of these pools."""
        return {"address": list(map(to_hex, pools)), "topics": [event_topic(self.swap_event)]}

    async def pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        """See `Venue`. Errors: `UnexpectedFactory`."""
        tokens = sorted(set(tokens))
        if self._last[0] != (block.hash, tokens):
            await self._verify(block)
            self._last = (block.hash, tokens), await self.read_pools(tokens, block)
        return list(self._last[1])

    async def volume(
        self, pools: Sequence[VenuePool], token: bytes, since_s: float, block: EvmBlock
    ) -> int:
        """See `Venue`."""
        holding = {pool.address: pool for pool in pools if token in pool.tokens}
        if not holding:
            return 0
        first = await self.chain.first_after(since_s, block)
        logs = await self.chain.logs(self.swap_filter(holding), first, block.number)
        return sum(self.traded(log, token, holding) for log in logs)

    async def look_up(
        self, block: EvmBlock, signature: str, keys: Sequence[tuple[Any, ...]]
    ) -> dict[bytes, tuple[Any, ...]]:
        """The pools that a function of the factory names, each with its arguments."""
        calls = {key: [view(self.factory, signature, *key)] for key in keys}
        found = await read_groups(self.chain, block, calls)
        return {address_in(words[0]): key for key, [words] in found.items() if any(words)}

    async def _verify(self, block: EvmBlock) -> None:
        if self._is_verified:
            return
        code = await self.chain.code(block, self.factory)
        for start in self.settings.code_gaps:
            code = code[:start] + bytes(len(code[start:][:WORD_BYTES])) + code[start:][WORD_BYTES:]
        if keccak(code) != from_hex(self.settings.code_hash):
            found = f"the unexpected code hash {to_hex(keccak(code))}" if code else "no code"
            raise UnexpectedFactory(f"the factory of {self.name} has {found}")
        self._is_verified = True
