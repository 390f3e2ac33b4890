"""Generated pools of Uniswap and Balancer, for the router's benchmark and tests."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from math import floor, log, sqrt
from random import Random

from outcry.primitives.liquidity.arithmetic import PPM, root_at
from outcry.routing.venues.balancer import BalancerPool, BalancerState
from outcry.routing.venues.balancer_curves import (
    AMPLIFICATION_UNIT,
    ONE,
    StableCurve,
    WeightedCurve,
)
from outcry.routing.venues.base import PoolCall, SwapInterface, VenuePool
from outcry.routing.venues.uniswap_v2 import ProductPool
from outcry.routing.venues.uniswap_v3 import SPACINGS, WORD_TICKS, TickPool, TickState, TickWindow

DOLLAR_TOKENS = 3  # the first ones; they have stable pools
HUB_TOKENS = 5  # four of five pools have one of them
GAS_DOLLARS = 1.5e-5  # 5 gwei at $3,000

Pair = tuple[bytes, bytes]


def tick_pool(
    address: bytes, pair: Pair, fee_ppm: int, tick: int, positions: Sequence[tuple[int, int]]
) -> TickPool:
    """A pool of Uniswap v3. Each position has its ticks to either side, and its liquidity."""
    spacing, nets = SPACINGS[fee_ppm], Counter[int]()
    for width, liquidity in positions:
        nets[(tick - width) // spacing * spacing] += liquidity
        nets[((tick + width) // spacing + 1) * spacing] -= liquidity
    window, words = TickWindow(tick, spacing), defaultdict[int, int](int)
    for bound in nets:
        words[bound // spacing // WORD_TICKS] |= 1 << bound // spacing % WORD_TICKS
    bitmap = {place: words[place] for place in window.words()}
    stops = [list(dict(window.stops(side, bitmap))) for side in (0, 1)]
    state = TickState(root_at(tick), sum(one for _, one in positions), [2**255] * 2, stops, nets)
    return TickPool("v3", address, pair, fee_ppm, state)


class SwapMarket:
    """Pools of $30,000 to $30 million a side. Their prices are within their fees of the true ones,
    or wrong by up to a further factor of `mispricing`.
    """

    def __init__(
        self,
        seed: int,
        pools: int = 200,
        tokens: int = 20,
        decimals: Sequence[int] = (6, 8, 18, 18),
        mispricing: float = 1,
    ) -> None:
        self._rng, self._mispricing = (rng := Random(seed)), mispricing
        self.tokens = [rng.randbytes(20) for _ in range(tokens)]
        self.per_dollar: dict[bytes, float] = {
            token: 10 ** (rng.choice(decimals) - (rng.uniform(-1, 4) if n >= DOLLAR_TOKENS else 0))
            for n, token in enumerate(self.tokens)
        }
        self.pools = [self._pool() for _ in range(pools)]

    def sale(self) -> tuple[bytes, bytes, int]:
        """Two tokens, and $1,000 to $1,000,000 of the first."""
        sell, buy = self._rng.sample(self.tokens, 2)
        return sell, buy, 1 + int(10 ** self._rng.uniform(3, 6) * self.per_dollar[sell])

    def gas_price(self, token: bytes) -> float:
        """The price of gas in units of a token."""
        return GAS_DOLLARS * self.per_dollar[token]

    def _pool(self) -> VenuePool:
        rng = self._rng
        first = rng.choice(self.tokens[: HUB_TOKENS if rng.random() < 0.8 else None])
        pair = first, rng.choice([token for token in self.tokens if token != first])
        address, kind, fee = rng.randbytes(20), rng.random(), rng.choice([500, 3_000, 3_000])
        dollars = 3 * 10 ** rng.uniform(4, 7)
        error = (1 + rng.uniform(-0.7, 0.7) * fee / PPM) * self._mispricing ** rng.uniform(-1, 1)
        x, y = dollars * self.per_dollar[pair[0]], dollars * self.per_dollar[pair[1]] * error
        is_stable = set(pair) <= set(self.tokens[:DOLLAR_TOKENS]) and kind > 0.5
        if kind < 0.45:
            return ProductPool("v2", address, pair, (int(x) + 1, int(y) + 1), fee)
        if kind < 0.9 and not is_stable:
            widths = [int(10 ** rng.uniform(1.5, 4.2)) for _ in range(6)]
            positions = [(width, int(sqrt(x * y) * rng.random()) + 1) for width in widths]
            return tick_pool(address, pair, fee, floor(log(y / x, 1.0001)), positions)
        balances = [int(x if is_stable else 4 * x) + 1, int(y) + 1]
        scales = [int(ONE * ONE / self.per_dollar[token]) for token in pair]
        scaled = [held * scale // ONE for held, scale in zip(balances, scales, strict=True)]
        curve = (
            StableCurve(scaled, 200 * AMPLIFICATION_UNIT)
            if is_stable
            else WeightedCurve(scaled, [ONE * 4 // 5, ONE // 5], multiplies=True)
        )
        call = PoolCall(SwapInterface.BALANCER_V2, address, int.from_bytes(address + bytes(12)))
        state = BalancerState(call, pair, balances, scales, fee * ONE // PPM, curve)
        return BalancerPool("balancer", pair, state)
