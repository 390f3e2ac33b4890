"""Reads and checks Chainlink's feeds and Uniswap v3's pools. No I/O.

Each function is a generator that yields the views that it needs, and receives the words of their
answers. So `reader` can put the views of all contracts into the same few requests.

A pool's depth follows from the harmonic mean of its liquidity, which even a second without
liquidity takes to almost nothing. If the liquidity lies in a range narrower than 2%, the true depth
is less.
"""

from collections.abc import Generator
from fractions import Fraction
from typing import Final, NamedTuple, TypeVar

from outcry.evm.multicall import WORD_BYTES, address_in, array_in, signed, view_data
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.service.settings import ChainlinkFeed, UniswapPool
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, Q96, root_at

HEARTBEAT_DELAY_S_MAX: Final = 120  # an update takes time to be mined; later: no price
FLOOR_DISTANCE_PERCENT_MIN: Final = 10  # an answer nearer to its aggregator's floor is no price
DECIMALS_MAX: Final = 36  # a contract with more gives no price
DEPTH_OF_RESERVE: Final = Fraction(1, 100)  # buying with so much moves a price by 2%

T = TypeVar("T")


class View(NamedTuple):
    """A call that only reads. If it `is_constant`, an earlier answer will do."""

    contract: bytes
    data: bytes
    is_constant: bool = False


Reading = Generator[list[View], list[list[int]], T]


class Observed(NamedTuple):
    """The `price` of a whole asset, and a pool's `depth`, both in whole units of the quote."""

    price: Fraction
    depth: Fraction = Fraction()


class NoPrice(Exception):
    """Raised when a check fails; the message says why, and is safe to print."""


def check_sequencer(address: str, grace_s: int, time_s: int) -> Reading[None]:
    """Raise `NoPrice` unless an L2's sequencer has been up for long enough.

    Its feed is updated when the status changes, so an old answer is normal.
    """
    [latest] = yield [View(_bytes(address), view_data("latestRoundData()"))]
    _, status, since_s, _, _ = _words(latest, 5, "the sequencer's uptime feed does not answer")
    if status:
        raise NoPrice("the sequencer is down")
    if not since_s:
        raise NoPrice("the sequencer's uptime feed is not initialised")
    if time_s - since_s <= grace_s:
        raise NoPrice(f"the sequencer has been up for less than its grace period of {grace_s} s")


def read_feed(feed: ChainlinkFeed, time_s: int) -> Reading[Observed]:
    """The answer of a feed in a block of this time. Errors: `NoPrice`.

    An aggregator takes no update beyond its bounds, so in a crash it stops just above its floor.
    """
    proxy, unknown = _bytes(feed.address), "its address has no feed of Chainlink"
    latest, behind = yield [
        View(proxy, view_data("latestRoundData()")),
        View(proxy, view_data("aggregator()")),
    ]
    _, word, _, updated_s, _ = _words(latest, 5, unknown)
    aggregator = address_in(behind[0]) if behind else proxy
    decimals, floor, ceiling = yield [
        _constant(aggregator, name) for name in ("decimals()", "minAnswer()", "maxAnswer()")
    ]
    if (answer := signed(word)) <= 0:
        raise NoPrice("its answer is not above 0")
    if not 0 < updated_s <= time_s:
        raise NoPrice("its answer has no valid time")
    if time_s - updated_s > feed.heartbeat_s + HEARTBEAT_DELAY_S_MAX:
        raise NoPrice(f"its answer is {time_s - updated_s} s old, which is beyond heartbeat_s")
    if floor and 100 * answer <= (100 + FLOOR_DISTANCE_PERCENT_MIN) * signed(floor[0]):
        raise NoPrice("its answer is near the lowest that its aggregator can give")
    if ceiling and answer >= signed(ceiling[0]):
        raise NoPrice("its answer is the highest that its aggregator can give")
    return Observed(Fraction(answer, _scale(decimals)))


def read_pool(pool: UniswapPool, time_s: int) -> Reading[Observed]:
    """A pool's mean price and depth in the window before a block's time. Errors: `NoPrice`."""
    address, unknown = _bytes(pool.address), "its address has no pool of Uniswap v3"
    slot, sums, *pair = yield [
        View(address, view_data("slot0()")),
        View(address, view_data("observe(uint32[])", WORD_BYTES, 2, pool.window_s, 0)),
        _constant(address, "token0()"),
        _constant(address, "token1()"),
    ]
    spot_root, _, newest, cardinality = _words(slot, 4, unknown)
    tokens = [address_in(*_words(words, 1, unknown)) for words in pair]
    if _bytes(pool.token) not in tokens:
        raise NoPrice("its pool does not trade that token")
    if cardinality < 2 or not sums:
        raise NoPrice(f"its pool keeps too few observations for a window of {pool.window_s} s")
    observation, *decimals = yield [
        View(address, view_data("observations(uint256)", newest)),
        *(_constant(token, "decimals()") for token in tokens),
    ]
    if (idle_s := (time_s - _words(observation, 1, unknown)[0]) % 2**32) > pool.idle_s:
        raise NoPrice(f"its pool has stood still for {idle_s} s")
    tick, liquidity = means(sums, pool.window_s)
    lower, higher = sorted((spot_root**2, root_at(tick) ** 2))
    if (higher - lower) * PPM > lower * pool.deviation_ppm:
        raise NoPrice("its pool's price is further from its mean than deviation_ppm allows")
    root, (base, quote) = Fraction(root_at(tick), Q96), map(_scale, decimals)
    if _bytes(pool.token) == tokens[1]:  # a pool states the price of its first token
        root, base, quote = 1 / root, quote, base
    return Observed(root**2 * base / quote, liquidity * root * DEPTH_OF_RESERVE / quote)


def means(sums: list[int], window_s: int) -> tuple[int, int]:
    """The mean tick and the harmonic mean liquidity in an answer of `observe`. Errors: `NoPrice`.

    Both are rounded down, a negative tick too. A pool lets its sums overflow.
    """
    malformed = "its pool's observations are malformed"
    ticks, inverses = (_words(array_in(sums, result), 2, malformed) for result in (0, 1))
    tick = ((ticks[1] - ticks[0] + 2**55) % 2**56 - 2**55) // window_s
    seconds_per_liquidity = (inverses[1] - inverses[0]) % 2**160
    if abs(tick) > POOL_TICKS_MAX or not seconds_per_liquidity:
        raise NoPrice(malformed)
    return tick, (window_s << 128) // seconds_per_liquidity


def _constant(contract: bytes, signature: str) -> View:
    return View(contract, view_data(signature), is_constant=True)


def _words(answer: list[int], count: int, trouble: str) -> list[int]:
    if len(answer) < count:
        raise NoPrice(trouble)
    return answer[:count]


def _scale(decimals: list[int]) -> int:
    if not decimals or decimals[0] > DECIMALS_MAX:
        raise NoPrice("its decimals cannot be read")
    return int(10 ** decimals[0])


def _bytes(address: str) -> bytes:
    return bytes.fromhex(address[2:])
