"""Uniswap v4's pools without hooks. They have the curve of v3, and one manager holds them all.

The manager has no views of its pools, so they are read from its storage. Routes know the coin only
as the wrapped coin, which the aggregator unwraps for a pool that holds the coin itself.
"""

from collections.abc import Mapping, Sequence
from itertools import combinations
from typing import Any, NamedTuple

from outcry.client.evm.chain import BALANCE_OF, COIN
from outcry.client.store import RecordStore
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.liquidity.arithmetic import HIGHEST_ROOT, LOWEST_ROOT, PPM
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, EvmLog, to_hex
from outcry.routing.multicall import read_groups, to_word, view
from outcry.routing.settings import VenueSettings
from outcry.routing.venues.base import PoolCall, SwapInterface, VenuePool
from outcry.routing.venues.factory import event_topic
from outcry.routing.venues.uniswap_v3 import TickPool, TickState, TickVenue, TickWindow

AMOUNT_UNITS_MAX = 2**127 - 1  # a swap that moves more of either token reverts
TICK_GAS = 16_000

_POOLS_SLOT = 6  # of the manager's mapping from ids to pools
_SLOT0, _LIQUIDITY, _TICKS, _BITMAP = 0, 3, 4, 5  # the slots of a pool's fields, from its first
_NO_HOOKS = 0


class PoolKey(NamedTuple):
    """What identifies a pool without hooks. The currencies are sorted, so the coin is first."""

    first: bytes
    second: bytes
    fee_ppm: int
    spacing: int

    @property
    def id(self) -> bytes:
        """The pool's name in the manager's storage and events."""
        return _hash(*self, _NO_HOOKS)

    def call(self, manager: bytes, wrapped: bytes) -> PoolCall:
        """Return how the aggregator trades with this pool, given the chain's wrapped coin."""
        unwrapped = int.from_bytes(wrapped) if self.first == COIN else 0
        parameter = unwrapped << 48 | self.spacing << 24 | self.fee_ppm
        return PoolCall(SwapInterface.UNISWAP_V4, manager, parameter)


class _Slot0(NamedTuple):
    root: int
    tick: int
    fees_ppm: tuple[int, ...]  # by side: the protocol's fee, then the providers' fee on the rest

    @classmethod
    def unpack(cls, word: int, fee_ppm: int) -> "_Slot0":
        protocol_fees = word >> 184 & 0xFFF, word >> 196 & 0xFFF
        return cls(
            root=word % 2**160,
            tick=int.from_bytes(to_word(word)[9:12], signed=True),
            fees_ppm=tuple(one + fee_ppm - one * fee_ppm // PPM for one in protocol_fees),
        )

    @property
    def can_trade(self) -> bool:
        return LOWEST_ROOT <= self.root < HIGHEST_ROOT and max(self.fees_ppm) < PPM


class ManagedPool(TickPool):
    """A pool of Uniswap v4. Its `address` is its id, and `fee_ppm` the higher of its two fees."""

    tick_gas = TICK_GAS

    def __init__(
        self, venue: "UniswapV4", key: PoolKey, fees_ppm: Sequence[int], state: TickState
    ) -> None:
        tokens = venue.wrapped if key.first == COIN else key.first, key.second
        super().__init__(venue.name, key.id, tokens, max(fees_ppm), state)
        self.fees_ppm, self.call = fees_ppm, key.call(venue.factory, venue.wrapped)

    def quote(self, side: int, amount: int) -> int:
        paid = super().quote(side, amount)
        return paid if max(amount, paid) <= AMOUNT_UNITS_MAX else 0


class UniswapV4(TickVenue):
    """The pools of the manager at `factory`. Those of the coin need the chain's `wrapped` coin."""

    swap_event = "Swap(bytes32,address,int128,int128,uint160,uint128,int24,uint24)"
    net_place = 0, 128

    def __init__(
        self,
        settings: VenueSettings,
        chain: ChainReader,
        records: RecordStore,
        wrapped: bytes = COIN,
    ) -> None:
        super().__init__(settings, chain, records)
        self.wrapped = wrapped

    async def read_pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        balances = await self._balances(tokens, block)
        pairs = [pair for pair in combinations(sorted(balances), 2) if pair != (COIN, self.wrapped)]
        heads = await self._read_heads(pairs, block)
        windows = {key.id: TickWindow(head.tick, key.spacing) for key, (head, _) in heads.items()}
        ticks, pools = await self.read_ticks(windows, block), list[VenuePool]()
        for key, (head, liquidity) in heads.items():
            stops, nets = ticks.get(key.id, ([], {}))
            if stops and (liquidity or nets):
                held = balances[key.first], balances[key.second]
                state = TickState(head.root, liquidity, held, stops, nets)
                pools.append(ManagedPool(self, key, head.fees_ppm, state))
        return pools

    def bitmap_view(self, pool: bytes, place: int) -> ContractCall:
        return self._load(_hash(place, _slot(pool, _BITMAP)))

    def tick_view(self, pool: bytes, tick: int) -> ContractCall:
        return self._load(_hash(tick, _slot(pool, _TICKS)))

    def swap_filter(self, pools: Mapping[bytes, VenuePool]) -> dict[str, Any]:
        topics = [event_topic(self.swap_event), list(map(to_hex, pools))]
        return {"address": to_hex(self.factory), "topics": topics}

    def pool_of(self, log: EvmLog) -> bytes:
        return log.topics[1] if len(log.topics) > 1 else b""

    async def _balances(self, tokens: Sequence[bytes], block: EvmBlock) -> dict[bytes, int]:
        """Read what the manager holds for all its pools, of each currency that routes can use."""
        calls = {one: [view(one, BALANCE_OF, self.factory)] for one in tokens if one != COIN}
        found = await read_groups(self.chain, block, calls)
        balances = {token: words[0] for token, [words] in found.items() if words}
        if self.wrapped in balances:
            balances[COIN] = await self.chain.balance(block, COIN, self.factory)
        return balances

    async def _read_heads(
        self, pairs: Sequence[tuple[bytes, bytes]], block: EvmBlock
    ) -> dict[PoolKey, tuple[_Slot0, int]]:
        """Read the price, fees and liquidity of the pools that exist for these pairs."""
        keys = [PoolKey(*pair, *tier) for pair in pairs for tier in self.tiers]
        calls = {
            key: [self._load(_slot(key.id, at)) for at in (_SLOT0, _LIQUIDITY)] for key in keys
        }
        heads = {}
        for key, answers in (await read_groups(self.chain, block, calls)).items():
            match answers:
                case [word], [liquidity] if (head := _Slot0.unpack(word, key.fee_ppm)).can_trade:
                    heads[key] = head, liquidity
        return heads

    def _load(self, slot: int | bytes) -> ContractCall:
        return view(self.factory, "extsload(bytes32)", slot)


def _hash(*values: int | bytes) -> bytes:
    return keccak(b"".join(map(to_word, values)))


def _slot(pool: bytes, field: int) -> int:
    return int.from_bytes(_hash(pool, _POOLS_SLOT)) + field
