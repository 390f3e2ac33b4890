"""What a price update costs, with many accounts that have three positions each, or many markets.

    python -m benchmarks.perpetuals

All accounts are long or short in all three markets, at leverages from 1 to 10 in all; 100 more are
close to their liquidation. Times are processor time for a whole block, state root included.

Getting the prices is not part of this. On a 2 GHz Xeon, against the tests' local server without
TLS, an answer with 1,000 tickers took 7 to 11 ms of the event loop's processor time, in steps of up
to 6 ms. A report of 100 markets from four exchanges took 3.9 ms.
"""

import gc
from collections.abc import Callable
from fractions import Fraction
from random import Random
from statistics import fmean, median
from time import process_time

from msgspec.structs import replace

from benchmarks.rows import Row, report
from outcry.consensus.participation.duties import PRICES_ROUND_MS, Facts, OracleDuty
from outcry.exchange import BlockInput, Exchange, Reported
from outcry.exchange.types.genesis import NO_VAULT, ExchangeGenesis, Market, Token
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.terms import listed_terms
from outcry.primitives import codec
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.prices import Price, PriceReport, decode_prices

ACCOUNTS = 10_000
NEAR_ACCOUNTS = 100
MARKETS = 100
VOTERS = 5, 52
REPETITIONS = 15
SEED = 1
STEP_PPM = 200  # how far a price moves in a usual second, at most
FALL_PERCENT = 40
USD = 10**6
PRICES = {1: 600_000, 2: 300_000, 3: 100_000}  # by market
LOTS = {1: 100, 2: 2_000, 3: 600}  # of each position: 12,600 USD in all, which need 90
_GENESIS = ExchangeGenesis(
    31_337,
    [Token("XOM", 8), Token("USD", 6)],
    [Market("XOM-USD", 0, 1, 10**6, 1, 1_000, 2_000)],
    b"\xfe" * 20,
    [1],
    10**12,  # no rollup block is part of what is measured
    funding_ms=10**15,
    vault_version=GUARDED_VERSION,
)


class Holders:
    """An exchange with so many accounts, whose positions are entered without orders."""

    def __init__(self, accounts: int, **genesis: int) -> None:
        self.exchange = Exchange(replace(_GENESIS, **genesis), b"n" * 32)
        self.prices = dict(PRICES)
        self._draw = Random(SEED)
        for _ in range(5):
            self.update()
        assert self.exchange.perpetuals is not None
        self.clearing: Clearinghouse = self.exchange.perpetuals.clearing
        for number in range(accounts + NEAR_ACCOUNTS):
            dollars = 100 if number >= accounts else int(12_600 / self._draw.uniform(1, 10))
            self._open(number, dollars * USD)
        self.update()

    def _open(self, number: int, units: int) -> None:
        house, context = self.clearing, self.exchange.context
        margin = house.of(context.accounts.open(number.to_bytes(20, "big")))
        context.money.give(margin.account, house.token, units)
        context.supply[house.token] += units
        house.pay_in(margin, units)
        for market, contract in house.contracts.items():
            lots = LOTS[market] if number % 2 else -LOTS[market]
            house.fill(margin, contract, lots, contract.mark, 0, "trade")

    def update(self) -> None:
        """The block of the next second."""
        exchange = self.exchange
        time_ms = exchange.time_ms + 1_000
        said = Reported(0, time_ms, [Price(*price, 0, 3) for price in self.prices.items()])
        exchange.apply(BlockInput(exchange.height + 1, time_ms, (), prices=(said,)))

    def move_prices(self) -> None:
        """Let all prices move a little."""
        for market, first in PRICES.items():
            self.prices[market] = first + first * self._draw.randint(-STEP_PPM, STEP_PPM) // 10**6

    def usual(self) -> None:
        """A block in which all prices have moved a little."""
        self.move_prices()
        self.update()

    def all_at_once(self) -> None:
        """One that looks at every account and sets its alarms anew, as after a restart."""
        self.clearing.changed.update(self.clearing.margins.values())
        self.usual()

    def scan(self) -> None:
        """What looking at every account takes by itself."""
        for margin in self.clearing.margins.values():
            margin.health()

    def crash(self) -> tuple[float, int]:
        """The longest block of a fall, in milliseconds, and how many have lost their positions."""
        for market, price in PRICES.items():
            self.prices[market] = price * (100 - FALL_PERCENT) // 100
        longest = max(_ms(self.update) for _ in range(12))
        self.exchange.audit()
        return longest, sum(not margin.positions for margin in self.clearing.margins.values())


class Voters:
    """An exchange without positions, whose voters each report all markets once a second."""

    def __init__(self, voters: int, markets: int) -> None:
        genesis = replace(_GENESIS, powers=[1] * voters, vault_version=NO_VAULT)
        self.exchange = exchange = Exchange(genesis, b"n" * 32)
        self.duty = OracleDuty(range(voters), powers=genesis.powers)
        self.reports: list[bytes] = []
        self._draw = Random(SEED)
        self._voters, self._markets = range(voters), range(1, 1 + markets)
        self._execute()
        assert exchange.perpetuals is not None
        for number in range(len(PRICES), markets):
            terms = listed_terms(genesis, f"A{number}X", Fraction(1), 1)
            exchange.perpetuals.add_terms(terms)
            exchange.context.open_market(terms.market)
        self.round()

    def round(self) -> tuple[float, float]:
        """Run one round of the duty; the mean milliseconds of a block in exchange and duty."""
        times = []
        for _ in range(1 + PRICES_ROUND_MS // 1_000):
            self.reports = [self._report() for _ in self._voters]
            times.append((_ms(self._execute), _ms(self._count)))
        executing, counting = zip(*times, strict=True)
        return fmean(executing), fmean(counting)

    def _report(self) -> bytes:
        draw = self._draw.randrange
        prices = [Price(market, 100_000 + draw(20), draw(500), 4) for market in self._markets]
        return codec.encode(PriceReport(prices))

    def _execute(self) -> None:
        height, time_ms = self.exchange.height + 1, self.exchange.time_ms + 1_000
        prices = tuple(Reported(place, time_ms, one) for place, one in self._decoded())
        self.exchange.apply(BlockInput(height, time_ms, (), prices=prices))

    def _count(self) -> None:
        height, time_ms, prices = self.exchange.height, self.exchange.time_ms, self._decoded()
        self.duty.see(Facts(height, height, 0, (), (), 0, 0, (), 0, time_ms=time_ms, prices=prices))

    def _decoded(self) -> tuple[tuple[int, list[Price]], ...]:
        return tuple(enumerate(map(decode_prices, self.reports)))


def _ms(work: Callable[[], None]) -> float:
    started = process_time()
    work()
    return 1_000 * (process_time() - started)


def _row(name: str, ours: list[float], peer: str, theirs: list[float]) -> Row:
    value, other = median(ours), median(theirs)
    return Row(name, value, peer, other, value / other, "ms", ours)


def measure(accounts: int = ACCOUNTS, repetitions: int = REPETITIONS) -> list[Row]:
    """Usual updates, those that look at everybody, ten times as many accounts, and a crash."""
    few, restarted, many = Holders(accounts), Holders(accounts), Holders(10 * accounts)
    gc.collect()
    gc.freeze()
    works = few.usual, few.scan, many.usual, restarted.all_at_once  # both begin with cold caches
    times = [[_ms(work) for work in works] for _ in range(repetitions)]
    usual, scan, tenfold, whole = (list(column) for column in zip(*times, strict=True))
    longest, closed = few.crash()
    gc.unfreeze()
    name, everybody = f"price update, {accounts:,} accounts", "a scan of all margins"
    return [
        _row(name, usual, everybody, scan),
        _row(f"{name}, all looked at", whole, everybody, scan),
        _row(f"price update, {10 * accounts:,} accounts", tenfold, f"{accounts:,} accounts", usual),
        _row(f"{name}, a fall of {FALL_PERCENT}% closes {closed:,}", [longest], everybody, scan),
    ]


def measure_markets(repetitions: int = REPETITIONS) -> list[Row]:
    """Updates with many markets beside those with three, for each number of voters."""
    rows, peer = [], f"{len(PRICES)} markets"
    for voters in VOTERS:
        many, few = Voters(voters, MARKETS), Voters(voters, len(PRICES))
        times = [(*many.round(), *few.round()) for _ in range(repetitions)]
        update, duty, few_update, few_duty = (list(column) for column in zip(*times, strict=True))
        size = f"{MARKETS} markets, {voters} voters"
        rows.append(_row(f"price update, {size}", update, peer, few_update))
        rows.append(_row(f"duty oracle, {size}", duty, peer, few_duty))
    return rows


if __name__ == "__main__":
    report([*measure(), *measure_markets()], title="Perpetual futures")
