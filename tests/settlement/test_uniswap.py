"""Random histories give the same results on our curve and in the contracts of Uniswap v3."""

import json
from random import Random
from types import SimpleNamespace

import pytest

from outcry.primitives.liquidity.arithmetic import amounts_of, root_at
from outcry.primitives.liquidity.curve import SPACINGS, Curve
from tests.conftest import EXTRAS
from tests.sizes import sized

pytestmark = pytest.mark.extras("uniswap")

FACTORY = EXTRAS["uniswap"] / "artifacts/contracts/UniswapV3Factory.sol/UniswapV3Factory.json"
HISTORIES = sized(1, 25)  # for each fee
OPERATIONS = 40


class History:
    """Random `operations` on a curve, and their `results`, both as in UniswapReplay.vy."""

    def __init__(self, fee_ppm, seed):
        self.rng = rng = Random(f"{fee_ppm} {seed}")
        self.root = root_at(rng.randint(-200_000, 200_000)) + rng.getrandbits(60)
        self.curve = Curve(fee_ppm, self.root)
        self.middle = self.curve.point.tick // self.curve.spacing
        self.bits = rng.choice((20, 60, 100))
        self.positions, self.operations, self.results = {}, [], []
        for _ in range(OPERATIONS):
            is_thin = len(self.positions) < 3
            paid = self.change() if is_thin or rng.random() < 0.35 else self.swap()
            point = self.curve.point
            self.results.append(
                [*paid, point.root, point.tick, point.liquidity, *self.curve.growth]
            )

    def bound(self):
        reach = self.rng.choice((3, 30, 600))
        return (self.middle + self.rng.randint(-reach, reach)) * self.curve.spacing

    def change(self):
        lower, upper = sorted((self.bound(), self.bound()))
        bounds = lower, upper + self.curve.spacing
        if self.positions and self.rng.random() < 0.4:
            bounds = self.rng.choice(list(self.positions))
        return self.remove(bounds) if bounds in self.positions else self.add(bounds)

    def add(self, bounds):
        curve, liquidity = self.curve, 1 + self.rng.getrandbits(self.bits)
        self.operations.append((liquidity, 0, *bounds))
        curve.change(*bounds, liquidity)
        self.positions[bounds] = liquidity, curve.inside(*bounds, curve.growth)
        return amounts_of(curve.point.root, *bounds, liquidity, True)

    def remove(self, bounds):
        curve, (liquidity, before) = self.curve, self.positions.pop(bounds)
        self.operations.append((-liquidity, 0, *bounds))
        principal = amounts_of(curve.point.root, *bounds, liquidity, False)
        parts = zip(principal, curve.inside(*bounds, curve.growth), before, strict=True)
        curve.change(*bounds, -liquidity)
        return [units + ((now - then) * liquidity >> 128) for units, now, then in parts]

    def swap(self):
        """Many end at a bound or right beside it, by their limit or by their amount."""
        curve, rng, start = self.curve, self.rng, self.curve.point
        near = root_at(rng.choice((self.bound(), *curve.ticks)))
        limit = rng.choice([root for root in (near - 1, near, near + 1) if root != start.root])
        is_rising, is_input = limit > start.root, rng.random() < 0.5
        whole = curve.walk(start, is_rising, 1 << 200, limit)
        most = whole.quote if is_rising == is_input else whole.base
        size = max(1, rng.choice((1, most - 1, most, most + 1, *[rng.randint(0, most)] * 3)))
        amount = size if is_input else -size
        self.operations.append((amount, limit, 0, 0))
        curve.commit(walk := curve.walk(start, is_rising, amount, limit))
        return (-walk.base, walk.quote) if is_rising else (walk.base, -walk.quote)


@pytest.fixture(scope="module")
def factory(shared):
    made = shared.create(SimpleNamespace(**json.loads(FACTORY.read_text())))
    shared.send("enableFeeAmount", 100, SPACINGS[100], contract=made)  # it begins with the others
    return made


@pytest.fixture(scope="module")
def replay(shared, odd_contract):
    made = shared.create(odd_contract("UniswapReplay"))
    for token in shared.tokens:
        shared.send("mint", made.address, 1 << 200, contract=token)
    return made.functions.replay


@pytest.mark.parametrize("fee_ppm", sized([3_000], SPACINGS))
def test_amounts_prices_and_fees_are_equal_to_the_unit(shared, factory, replay, fee_ppm):
    key = *(token.address for token in shared.tokens), fee_ppm
    shared.send("createPool", *key, contract=factory)
    pool = factory.functions.getPool(*key).call()
    for seed in range(HISTORIES):
        history = History(fee_ppm, seed)
        assert replay(pool, history.root, history.operations).call() == history.results, seed
