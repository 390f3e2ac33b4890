"""Finds the pools of a Balancer factory, which cannot be asked for those of a pair.

The addresses of pools follow from the factory's nonces, so no history is needed. If the settings
give a `first_block`, the factory's events are searched instead, which also finds pools of CREATE2.
"""

from collections.abc import Sequence

import msgspec

from outcry.client.store import RecordStore
from outcry.client.wallet import parse_address
from outcry.primitives.evm.anchors import keccak
from outcry.routing.chain import ChainReader, EvmBlock, to_hex
from outcry.routing.multicall import address_in, array_in, read_groups, to_word, view
from outcry.routing.settings import VenueSettings
from outcry.routing.venues.factory import event_topic
from outcry.routing.venues.faults import DiscoveryUnfinished

STEPS_ITEMS_MAX = 16  # for one quote; the next one goes on from the record
STEP_NONCES, STEP_BLOCKS = 256, 10_000
UNSAFE_NONCES, UNSAFE_BLOCKS = 16, 1_000  # the newest are read again: they may be reorganised
POOL_TOKENS = "getPoolTokens(bytes32)"


class DiscoveredPools(msgspec.Struct):
    """The tokens of each pool, by its id, up to the nonce or block `position`."""

    position: int
    vault: bytes = b""
    tokens: dict[bytes, list[bytes]] = {}


class PoolDiscovery:
    """The search for the pools of one factory."""

    def __init__(self, settings: VenueSettings, chain: ChainReader, records: RecordStore) -> None:
        self._factory, self._first_block = parse_address(settings.factory), settings.first_block
        self._chain, self._records = chain, records
        self._key = f"pools/{self._factory.hex()}-{settings.first_block}"
        self._last: tuple[int, DiscoveredPools] | None = None

    async def at(self, block: EvmBlock) -> DiscoveredPools:
        """The pools up to a block, and maybe some that are gone. Errors: `DiscoveryUnfinished`."""
        nonce = await self._chain.nonce(block, self._factory)
        if self._last is None or self._last[0] != nonce:
            self._last = nonce, await self._search(block, nonce)
        return self._last[1]

    async def _search(self, block: EvmBlock, nonce: int) -> DiscoveredPools:
        first, end, step, unsafe = 1, nonce, STEP_NONCES, UNSAFE_NONCES
        if self._first_block:
            first, end = self._first_block, block.number + 1
            step, unsafe = STEP_BLOCKS, UNSAFE_BLOCKS
        found = self._records.get(self._key, DiscoveredPools) or DiscoveredPools(first)
        [vault] = await self._chain.read(block, self._factory, "getVault()", "address")
        found.vault = parse_address(vault)
        start = max(first, min(found.position, end) - unsafe)
        for position in range(start, end, step)[:STEPS_ITEMS_MAX]:
            found.position = min(position + step, end)
            created = await self._created(range(position, found.position))
            found.tokens |= await self._tokens(found.vault, created, block)
            self._records.put(self._key, found)
        if found.position < end:
            percent = 100 * (found.position - first) // (end - first)
            raise DiscoveryUnfinished(f"{percent}% of the search for pools is done")
        return found

    async def _created(self, span: range) -> list[bytes]:
        if not self._first_block:
            return [created_at(self._factory, nonce) for nonce in span]
        where = {"address": to_hex(self._factory), "topics": [event_topic("PoolCreated(address)")]}
        logs = await self._chain.logs(where, span[0], span[-1])
        return [to_word(topic)[-20:] for log in logs for topic in log.topics[1:]]

    async def _tokens(
        self, vault: bytes, pools: Sequence[bytes], block: EvmBlock
    ) -> dict[bytes, list[bytes]]:
        ids = await read_groups(self._chain, block, {at: [view(at, "getPoolId()")] for at in pools})
        calls = {
            to_word(one[0]): [view(vault, POOL_TOKENS, one[0])] for [one] in ids.values() if one
        }
        found = await read_groups(self._chain, block, calls)
        return {key: list(map(address_in, array_in(words))) for key, [words] in found.items()}


def created_at(creator: bytes, nonce: int) -> bytes:
    """The address that CREATE gives: from the RLP of both, for a nonce above 0."""
    digits = nonce.to_bytes((nonce.bit_length() + 7) // 8)
    fields = b"\x94" + creator + (digits if nonce < 0x80 else bytes([0x80 + len(digits)]) + digits)
    return keccak(bytes([0xC0 + len(fields)]) + fields)[12:]
