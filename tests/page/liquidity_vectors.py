"""What the exchange does with conversions and positions: web/protocol has to plan the same."""

import random
from itertools import product

import msgspec
from msgspec.structs import replace

from outcry.exchange.types.faults import NotFillable
from outcry.exchange.types.genesis import Market, Token
from outcry.features.amm.rules import Amm
from outcry.features.amm.rules.conversions import Conversions
from outcry.features.amm.service.views import depth_view
from outcry.features.amm.types.actions import AddLiquidity, Convert
from outcry.primitives import codec
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, root_at, root_of, tick_at
from tests.exchange.world import World, buy, codes, sell
from tests.genesis import of_first_release
from tests.page.vectors import founding, geneses, shown

TICKS = (-POOL_TICKS_MAX, -32_769, -32_768, -129, -128, -33, -32, -1, 0, 1, 200, POOL_TICKS_MAX - 1)
TOKENS = [Token(symbol, 2) for symbol in ("AA", "BB", "CC", "DD")]
MARKETS = [  # a chain, so that two tokens have one route
    Market("AA-BB", 0, 1, 10_000, 1, 0, 2_000),
    Market("CC-BB", 2, 1, 1_000, 3, 0, 500),
    Market("CC-DD", 2, 3, 100, 1, 0, 5_000),
]
PRICES = (9_000, 700, 41)
FEES_PPM = [3_000, 100, 10_000]
ROUTES = ((0, [0], 1), (1, [1], 2), (2, [2], 3), (0, [0, 1], 2), (0, [0, 1, 2], 3))


def provide(world, market, rng):
    """Let Alice rest orders and open positions in a market; what each position has become."""
    price, terms = PRICES[market], MARKETS[market]
    amm = world.exchange.context.the(Amm)
    spacing = amm.pool(market).curve.spacing
    middle = tick_at(root_of(price * terms.tick_units, terms.lot_units)) // spacing
    additions, orders = [], []
    for reach in (40, 40, 10, 10, 10, 300):
        lower, upper = sorted(rng.sample(range(middle - reach, middle + reach), 2))
        funds = rng.randrange(10**6, 10**8), rng.randrange(10**6, 10**8)
        bounds = lower * spacing, upper * spacing
        additions.append(AddLiquidity(market, *bounds, *funds, price, price))
        away, lots = rng.randint(1, price // 12), rng.randint(1, 300)
        orders += [buy(price - away, lots, market=market), sell(price + away, lots, market=market)]
    assert codes(world.run(world.alice.envelope(*additions, *orders))) == []
    return [
        {
            "action": msgspec.structs.asdict(action),
            "liquidity": str(position.liquidity),
            "cost": position.deposit,
        }
        for action, position in zip(additions, amm.pool(market).positions.values(), strict=True)
    ]


def conversion(world, route, units, is_exact_output):
    """The units that each order of Bob's conversion gives and gets; None if it is refused."""
    source, markets, target = route
    amounts = (codec.AMOUNT_MAX, units) if is_exact_output else (units, 1)
    action = Convert(source, markets, *amounts, is_exact_output)
    account = world.exchange.accounts.get(world.bob.address)
    world.exchange.engine.meter.used = 0
    try:
        planned = world.exchange.context.the(Conversions).plan(account, action)
        legs = [[leg.given, leg.got] for leg in planned]
    except NotFillable:
        legs = None
    asked = {"from": source, "to": target, "units": units, "isExactOutput": is_exact_output}
    return asked | {"legs": legs}


def vectors():
    rng = random.Random(7)
    world = World(tokens=TOKENS, markets=MARKETS, pool_fees_ppm=FEES_PPM)
    for token in range(len(TOKENS)):
        world.chain.add(world.alice.address, token, 10**12)
    world.run(report=world.chain.entries)
    positions = [one for market in range(len(MARKETS)) for one in provide(world, market, rng)]
    routes = [*ROUTES, *((target, markets[::-1], source) for source, markets, target in ROUTES)]
    pools, first = world.exchange.context.the(Amm).pools, geneses()[1]
    contracts = [first.contracts[0]] * len(TOKENS)
    genesis = of_first_release(replace(first, exchange=world.exchange.genesis, contracts=contracts))
    return {
        "network": founding(genesis),
        "ticks": [
            {"tick": tick, "root": str(root_at(tick)), "wire": shown(codec.encode(tick))}
            for tick in TICKS
        ],
        "depths": [msgspec.to_builtins(depth_view(one.book, one)) for one in pools.values()],
        "positions": positions,
        "conversions": [
            conversion(world, route, rng.randrange(10**digits, 10 ** (digits + 1)), is_output)
            for route, digits, is_output in product(routes, range(3, 9), (False, True))
        ],
    }
