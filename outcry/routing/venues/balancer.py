"""Balancer v2: weighted and stable pools, whose tokens one vault holds.

It has weighted pools of versions 1 to 3, and stable pools of version 2, but no composable ones.
Neither a disabled factory nor recovery mode stops a pool's swaps, so such pools are still used.
"""

from abc import abstractmethod
from collections.abc import Mapping, Sequence
from itertools import combinations, pairwise
from math import sqrt
from typing import Any, ClassVar, NamedTuple

from outcry.client.store import RecordStore
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock, EvmLog, to_hex
from outcry.routing.multicall import address_in, array_in, read_groups, to_word, view, words_of
from outcry.routing.settings import VenueSettings
from outcry.routing.venues.balancer_curves import (
    AMPLIFICATION_UNIT,
    ONE,
    StableCurve,
    WeightedCurve,
)
from outcry.routing.venues.balancer_discovery import POOL_TOKENS, PoolDiscovery
from outcry.routing.venues.base import PoolCall, PriceRange, SwapInterface, VenuePool
from outcry.routing.venues.factory import FactoryVenue, event_topic

PAIR_POOLS_MAX = 8  # of one factory for two tokens; those with less of them are left out
BALANCE_UNITS_MAX = 2**112 - 1  # a swap that leaves more in a pool reverts
DECIMALS_MAX = 18
WEIGHTED_GAS, STABLE_GAS, STABLE_TOKEN_GAS = 80_000, 75_000, 7_500

_Holdings = dict[bytes, int]


class BalancerState(NamedTuple):
    """A contract's state. A token's `scale`, in parts of `ONE`, turns units into the curve's."""

    call: PoolCall
    tokens: Sequence[bytes]
    balances: Sequence[int]
    scales: Sequence[int]
    fee: int
    curve: WeightedCurve | StableCurve


class BalancerPool(VenuePool):
    """Two tokens of a pool."""

    def __init__(self, venue: str, tokens: tuple[bytes, bytes], state: BalancerState) -> None:
        self.venue, self.address, self.tokens = venue, to_word(state.call.parameter)[:20], tokens
        self.fee_ppm, self.call, self.state = state.fee * PPM // ONE, state.call, state
        self._indexes = [state.tokens.index(token) for token in tokens]

    def quote(self, side: int, amount: int) -> int:
        state, sold, bought = self.state, self._indexes[side], self._indexes[1 - side]
        if not 0 < amount <= BALANCE_UNITS_MAX - state.balances[sold]:
            return 0
        net = amount * (ONE - state.fee) // ONE * state.scales[sold] // ONE
        try:
            return max(0, state.curve.output(sold, bought, net)) * ONE // state.scales[bought]
        except ArithmeticError:
            return 0

    def gas(self, side: int, amount: int) -> int:  # noqa: ARG002
        if isinstance(self.state.curve, WeightedCurve):
            return WEIGHTED_GAS
        return STABLE_GAS + STABLE_TOKEN_GAS * len(self.state.tokens)

    def ranges(self, side: int) -> Sequence[PriceRange]:
        state, sold, bought = self.state, self._indexes[side], self._indexes[1 - side]
        factor = (1 - state.fee / ONE) * state.scales[sold] / state.scales[bought]
        try:
            points = [
                (left * ONE / state.scales[bought], sqrt(rate * factor))
                for left, rate in state.curve.samples(sold, bought)
            ]
        except ArithmeticError:
            return []
        return [
            (upper, lower, (before - after) / (upper - lower))
            for (before, upper), (after, lower) in pairwise(points)
            if lower < upper
        ]


class BalancerVenue(FactoryVenue):
    """The pools of one factory. `parameters` is the view that tells the shape of their curve."""

    swap_event = "Swap(bytes32,address,address,uint256,uint256)"
    parameters: ClassVar[str]

    def __init__(self, settings: VenueSettings, chain: ChainReader, records: RecordStore) -> None:
        super().__init__(settings, chain, records)
        self._discovery = PoolDiscovery(settings, chain, records)

    @abstractmethod
    def curve(
        self, balances: list[int], words: list[int], is_recent: bool
    ) -> WeightedCurve | StableCurve | None:
        """The curve with these `parameters`, if it is known. Recent pools are those since 2022."""

    async def read_pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:
        known, wanted = await self._discovery.at(block), set(tokens)
        ids = [key for key, held in known.tokens.items() if len(wanted.intersection(held)) > 1]
        holdings = await self._holdings(known.vault, ids, block)
        chosen = [(key, two) for two in combinations(tokens, 2) for key in _deepest(holdings, *two)]
        calls = {key: self._views(known.vault, key[:20], holdings[key]) for key, _ in chosen}
        states = {}
        for key, answers in (await read_groups(self.chain, block, calls)).items():
            call = PoolCall(SwapInterface.BALANCER_V2, known.vault, int.from_bytes(key))
            if state := self._state(call, holdings[key], answers):
                states[key] = state
        return [BalancerPool(self.name, pair, states[key]) for key, pair in chosen if key in states]

    def swap_filter(self, pools: Mapping[bytes, VenuePool]) -> dict[str, Any]:
        calls = [pool.call for pool in pools.values() if pool.call]
        ids = [to_hex(to_word(call.parameter)) for call in calls]
        return {"address": to_hex(calls[0].contract), "topics": [event_topic(self.swap_event), ids]}

    def traded(self, log: EvmLog, token: bytes, pools: Mapping[bytes, VenuePool]) -> int:  # noqa: ARG002
        return dict(zip(log.topics[2:], words_of(log.data), strict=False)).get(to_word(token), 0)

    async def _holdings(
        self, vault: bytes, ids: Sequence[bytes], block: EvmBlock
    ) -> dict[bytes, _Holdings]:
        calls = {key: [view(vault, POOL_TOKENS, key)] for key in ids}
        return {
            key: dict(zip(map(address_in, array_in(words)), array_in(words, 1), strict=False))
            for key, [words] in (await read_groups(self.chain, block, calls)).items()
        }

    def _views(self, vault: bytes, pool: bytes, held: _Holdings) -> list[ContractCall]:
        return [
            view(self.factory, "isPoolFromFactory(address)", pool),
            view(vault, "getPausedState()"),
            view(pool, "getPausedState()"),
            view(pool, "getSwapFeePercentage()"),
            view(pool, self.parameters),
            view(pool, "getScalingFactors()"),
            view(pool, "inRecoveryMode()"),  # only recent pools answer
            *(view(token, "decimals()") for token in held),
        ]

    def _state(
        self, call: PoolCall, held: _Holdings, answers: list[list[int]]
    ) -> BalancerState | None:
        """The state that the `_views` tell, if the pool trades."""
        match answers:
            case [1], [0, *_], [0, *_], [fee], parameters, factors, recovery, *decimals if (
                fee < ONE
            ):
                is_recent, balances = bool(recovery), list(held.values())
            case _:
                return None
        scales = array_in(factors) if is_recent else list(map(_scale, decimals))
        if len(scales) != len(held) or to_word(call.parameter)[:20] in held:  # a composable pool
            return None
        scaled = [balance * scale // ONE for balance, scale in zip(balances, scales, strict=True)]
        if not all(0 < one < 2**256 // ONE for one in scaled):
            return None
        curve = self.curve(scaled, parameters, is_recent)
        return BalancerState(call, list(held), balances, scales, fee, curve) if curve else None


class BalancerWeighted(BalancerVenue):
    """Pools with fixed weights."""

    parameters = "getNormalizedWeights()"

    def curve(self, balances: list[int], words: list[int], is_recent: bool) -> WeightedCurve | None:
        weights = array_in(words)
        is_known = len(weights) == len(balances) and all(ONE // 100 <= w < ONE for w in weights)
        return WeightedCurve(balances, weights, multiplies=is_recent) if is_known else None


class BalancerStable(BalancerVenue):
    """Stable pools of version 2. While the amplification changes, each block has its own."""

    parameters = "getAmplificationParameter()"

    def curve(self, balances: list[int], words: list[int], is_recent: bool) -> StableCurve | None:
        is_known = is_recent and words and words[0] >= AMPLIFICATION_UNIT
        return StableCurve(balances, words[0]) if is_known else None


def _deepest(holdings: Mapping[bytes, _Holdings], one: bytes, other: bytes) -> list[bytes]:
    depths = {key: held.get(one, 0) * held.get(other, 0) for key, held in holdings.items()}
    return sorted(filter(depths.get, depths), key=lambda key: -depths[key])[:PAIR_POOLS_MAX]


def _scale(decimals: list[int]) -> int:
    return ONE * ONE // 10 ** decimals[0] if decimals and decimals[0] <= DECIMALS_MAX else 0
