"""Uniswap v3, whose liquidity changes at ticks.

A pool sums its stretches of constant liquidity once. Then a quote is a binary search and one step,
however many ticks it crosses.
"""

from abc import abstractmethod
from bisect import bisect_right
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import combinations, groupby
from math import sqrt
from typing import ClassVar, NamedTuple

from outcry.client.evm.chain import BALANCE_OF
from outcry.primitives.liquidity.arithmetic import (
    HIGHEST_ROOT,
    LOWEST_ROOT,
    POOL_TICKS_MAX,
    PPM,
    Q96,
    between,
    ceil_div,
    moved,
    root_at,
)
from outcry.routing.chain import ContractCall, EvmBlock, EvmLog
from outcry.routing.multicall import read_groups, signed, view, words_of
from outcry.routing.venues.base import PoolCall, PriceRange, SwapInterface, VenuePool
from outcry.routing.venues.factory import FactoryVenue

TICKS_ITEMS_MAX = 128  # read on each side of the price; no quote goes further
WORDS_ITEMS_MAX = 8  # of the ticks' bitmap, likewise
WORD_TICKS = 256
SPACINGS = {100: 1, 500: 10, 3_000: 60, 10_000: 200}  # of ticks, by the fee in millionths
SWAP_GAS, TICK_GAS, WORD_GAS = 60_000, 25_000, 6_000


class TickState(NamedTuple):
    """A pool's state. For each side, `stops` are the ticks at which a swap ends a step, in its
    order. `nets` has the net liquidity of those that are initialised.
    """

    root: int
    liquidity: int
    balances: Sequence[int]
    stops: Sequence[Sequence[int]]
    nets: Mapping[int, int]


class _Stretch(NamedTuple):
    root: int
    end: int
    liquidity: int
    paid_before: int
    gas: int


class TickPool(VenuePool):
    """A pool of Uniswap v3, as far as its ticks were read."""

    tick_gas = TICK_GAS

    def __init__(
        self,
        venue: str,
        address: bytes,
        tokens: tuple[bytes, bytes],
        fee: int,
        state: TickState,
        interface: SwapInterface = SwapInterface.UNISWAP_V3,
    ) -> None:
        self.venue, self.address, self.tokens = venue, address, tokens
        self.fee_ppm, self.state = fee, state
        self.fees_ppm: Sequence[int] = fee, fee  # by side
        self.call = PoolCall(interface, address)

    def quote(self, side: int, amount: int) -> int:
        inputs, stretches = self._sides[side]
        if not 0 < amount < inputs[-1]:
            return 0
        index = bisect_right(inputs, amount) - 1
        root, _, liquidity, paid, _ = stretches[index]
        net = (amount - inputs[index]) * (PPM - self.fees_ppm[side]) // PPM
        paid += between(1 - side, root, moved(side, root, liquidity, net), liquidity, False)
        return paid if paid <= self.state.balances[1 - side] else 0

    def gas(self, side: int, amount: int) -> int:
        inputs, stretches = self._sides[side]
        reached = bisect_right(inputs, amount, hi=len(stretches))
        return stretches[reached - 1].gas if reached else SWAP_GAS

    def ranges(self, side: int) -> Sequence[PriceRange]:
        kept, ranges = sqrt(1 - self.fees_ppm[side] / PPM), []
        for liquidity, equal in groupby(self._sides[side][1], lambda one: one.liquidity):
            run = list(equal)
            upper, lower = (
                kept * (Q96 / x if side else x / Q96) for x in (run[0].root, run[-1].end)
            )
            if liquidity and lower < upper:
                ranges.append((upper, lower, liquidity / kept))
        return ranges

    @cached_property
    def _sides(self) -> list[tuple[list[int], list[_Stretch]]]:
        return [self._walk(0), self._walk(1)]

    def _walk(self, side: int) -> tuple[list[int], list[_Stretch]]:
        """The inputs before and after each stretch, with fees, and the stretches."""
        root, liquidity, balances, stops, nets = self.state
        inputs, stretches, paid, gas = [0], [], 0, SWAP_GAS
        for tick in stops[side]:
            end = min(max(root_at(tick), LOWEST_ROOT + 1), HIGHEST_ROOT - 1)
            if liquidity < 0 or paid >= balances[1 - side]:
                break
            stretches.append(_Stretch(root, end, liquidity, paid, gas))
            net = between(side, root, end, liquidity, True)
            inputs.append(inputs[-1] + ceil_div(net * PPM, PPM - self.fees_ppm[side]))
            paid += between(1 - side, root, end, liquidity, False)
            gas += self.tick_gas if tick in nets else WORD_GAS
            root, liquidity = end, liquidity + nets.get(tick, 0) * (1 if side else -1)
        return inputs, stretches


class TickWindow(NamedTuple):
    """The ticks around a pool's present one."""

    tick: int
    spacing: int

    def words(self) -> range:
        """Their places in the bitmap."""
        middle = self.tick // self.spacing // WORD_TICKS
        return range(middle - WORDS_ITEMS_MAX, middle + WORDS_ITEMS_MAX + 1)

    def stops(self, side: int, bitmap: Mapping[int, int]) -> Iterator[tuple[int, bool]]:
        """Where steps end, and whether that tick is initialised. The end of a word is a stop, too,
        which changes the rounding.
        """
        found, last = 0, WORD_TICKS - 1 if side else 0
        for place in sorted(bitmap, reverse=not side):
            bits = bitmap[place] | 1 << last
            while bits and found < TICKS_ITEMS_MAX:
                bit = (bits & -bits if side else bits).bit_length() - 1
                bits ^= 1 << bit
                tick = (place * WORD_TICKS + bit) * self.spacing
                if (tick > self.tick) == side:
                    is_initialised = bool(bitmap[place] >> bit & 1)
                    found += is_initialised
                    yield min(max(tick, -POOL_TICKS_MAX), POOL_TICKS_MAX), is_initialised


class TickVenue(FactoryVenue):
    """An exchange whose pools have ticks. A tier is a fee in millionths with a tick spacing."""

    usual_tiers: ClassVar[Sequence[tuple[int, int]]] = tuple(SPACINGS.items())
    net_place: ClassVar[tuple[int, int]]  # the word and lowest bit of a `tick_view`'s net liquidity

    @property
    def tiers(self) -> list[tuple[int, int]]:
        """The tiers at which pools are looked for."""
        return sorted({*self.usual_tiers, *self.settings.tiers})

    @abstractmethod
    def bitmap_view(self, pool: bytes, place: int) -> ContractCall:
        """The call that reads one word of a pool's bitmap."""

    @abstractmethod
    def tick_view(self, pool: bytes, tick: int) -> ContractCall:
        """The call that reads an initialised tick."""

    def pool_of(self, log: EvmLog) -> bytes:
        """The `address` of the pool that a `swap_event` is about."""
        return log.address

    def traded(self, log: EvmLog, token: bytes, pools: Mapping[bytes, VenuePool]) -> int:
        pool, words = pools.get(self.pool_of(log)), words_of(log.data)
        return abs(signed(words[pool.tokens.index(token)])) if pool and len(words) > 1 else 0

    async def read_ticks(
        self, windows: Mapping[bytes, TickWindow], block: EvmBlock
    ) -> dict[bytes, tuple[list[list[int]], dict[int, int]]]:
        """The `stops` and `nets` of the pools that answer."""
        places = {at: window.words() for at, window in windows.items()}
        bitmaps = await self._read_tables(self.bitmap_view, places, 0, block)
        stops = {at: [dict(windows[at].stops(s, bitmaps[at])) for s in (0, 1)] for at in bitmaps}
        ticks = {at: [tick for side in stops[at] for tick in side if side[tick]] for at in stops}
        column, bit = self.net_place
        return {
            at: (list(map(list, stops[at])), {tick: signed(words[tick]) >> bit for tick in words})
            for at, words in (await self._read_tables(self.tick_view, ticks, column, block)).items()
        }

    async def _read_tables(
        self,
        entry: Callable[[bytes, int], ContractCall],
        keys: Mapping[bytes, Sequence[int]],
        column: int,
        block: EvmBlock,
    ) -> dict[bytes, dict[int, int]]:
        """One word of a mapping's entries, for each pool that gives all of them."""
        calls = {at: [entry(at, key) for key in keys[at]] for at in keys}
        return {
            at: {key: row[column] for key, row in zip(keys[at], rows, strict=True)}
            for at, rows in (await read_groups(self.chain, block, calls)).items()
            if all(len(row) > column for row in rows)
        }


class UniswapV3(TickVenue):
    """The pools of a factory of Uniswap v3, or of an unchanged fork such as SushiSwap v3."""

    swap_event = "Swap(address,address,int256,int256,uint160,uint128,int24)"
    net_place = 1, 0
    interface: ClassVar[SwapInterface] = SwapInterface.UNISWAP_V3

    async def read_pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        wanted = [(*pair, fee) for pair in combinations(tokens, 2) for fee, _ in self.tiers]
        keys = await self.look_up(block, "getPool(address,address,uint24)", wanted)
        calls = {
            at: [view(at, "slot0()"), view(at, "liquidity()"), view(at, "tickSpacing()")]
            + [view(token, BALANCE_OF, at) for token in key[:2]]
            for at, key in keys.items()
        }
        heads, windows = {}, {}
        for at, answers in (await read_groups(self.chain, block, calls)).items():
            match answers:
                case [root, tick, *_], [liquidity], [spacing], [first, *_], [second, *_]:
                    is_priced = LOWEST_ROOT <= root < HIGHEST_ROOT
                    if is_priced and (keys[at][2], spacing) in self.tiers and first + second:
                        heads[at] = root, liquidity, (first, second)
                        windows[at] = TickWindow(signed(tick), spacing)
        ticks = await self.read_ticks(windows, block)
        states = {at: TickState(*heads[at], *ticks[at]) for at in ticks}
        return [
            TickPool(self.name, at, keys[at][:2], keys[at][2], state, self.interface)
            for at, state in states.items()
        ]

    def bitmap_view(self, pool: bytes, place: int) -> ContractCall:
        return view(pool, "tickBitmap(int16)", place)

    def tick_view(self, pool: bytes, tick: int) -> ContractCall:
        return view(pool, "ticks(int24)", tick)
