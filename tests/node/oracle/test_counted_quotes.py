"""What a validator reports while books stand still, or its stablecoin leaves the dollar."""

from fractions import Fraction

import pytest

from outcry.exchange import BlockInput, Exchange
from outcry.features.perpetuals.service.oracle import tickers
from outcry.features.perpetuals.service.oracle.exchanges import EXCHANGES
from outcry.features.perpetuals.service.oracle.own_book import OwnBook
from outcry.features.perpetuals.service.oracle.reporting import PriceReporter
from outcry.features.perpetuals.service.oracle.source import Quote
from outcry.primitives.prices import decode_prices
from tests.node.oracle.configured import GENESIS_MS, REAL, configured, genesis_on
from tests.node.oracle.ticker_server import TickerServer

THREE = ("bitstamp", "gemini", "kraken")


class Validator:
    """A reporter whose exchanges are on one server, and a clock for both."""

    def __init__(self, folder):
        self.folder = folder
        self.now_ms = 1_800_000_000_000
        self.server = TickerServer(lambda: self.now_ms)
        self.server.prices["BTC"] = "54000"

    def start(self, dollar="USD", lines="", names=THREE):
        sources = [*(f"{name}:{self.server.url(name)}" for name in names), "own-book"]
        config = configured(self.folder, f"source = {sources}\n{lines}")
        genesis = genesis_on(REAL, dollar)
        self.exchange = exchange = Exchange(genesis.exchange, genesis.network_id())
        exchange.apply(BlockInput(1, GENESIS_MS, ()))
        self.reporter = PriceReporter(config, genesis, exchange, lambda: False, lambda: self.now_ms)
        self.tickers = self.reporter._sources[:-1]

    async def btc(self, after_s=0):
        """The reported price and its number of sources, once every book was asked for."""
        self.now_ms += after_s * 1_000
        for _ in range(3):
            self.now_ms += 1_000
            for ticker in self.tickers:
                await ticker.poll()
        prices = decode_prices(self.reporter.report(self.now_ms).report)
        return next(((it.ticks / 10, it.sources) for it in prices if it.market == 1), None)

    def view(self, name):
        return next(view for view in self.reporter.sources() if view.name == name)


@pytest.fixture
async def validator(tmp_path, monkeypatch):
    monkeypatch.setattr(tickers, "REQUEST_MS_MAX", 60_000)
    monkeypatch.setattr(tickers, "STABLECOIN_ROUNDS", 1)
    made = Validator(tmp_path)
    with made.server:
        yield made
        for ticker in made.tickers:
            await ticker.aclose()


async def test_a_quiet_book_counts_until_the_others_move_away(validator):
    validator.start()
    validator.server.still["gemini", "BTC"] = "54000"
    assert await validator.btc() == await validator.btc(after_s=120) == (54_000, 3)
    assert validator.view("gemini").trouble == ""
    validator.server.prices["BTC"] = "54030"
    assert await validator.btc() is None
    assert validator.view("gemini").trouble.startswith("its book of BTC stands still")


async def test_books_that_stand_still_do_not_confirm_each_other(validator):
    validator.start()
    validator.server.still = {(name, "BTC"): "54000" for name in THREE[:2]}
    await validator.btc()
    assert await validator.btc(after_s=60) is None


@pytest.mark.parametrize(("coin", "listings"), [("USDC", 4), ("USDT", 6), ("DAI", 4)])
async def test_prices_are_converted_into_the_token_of_the_margin(validator, coin, listings):
    validator.start(coin, names=EXCHANGES)
    validator.server.prices[coin] = "0.9"
    assert await validator.btc() == (60_000, 6)
    rates = [view.rates_ppm for view in validator.reporter.sources()]
    assert rates.count({coin: 900_000}) == listings


@pytest.mark.parametrize(
    ("token", "setting", "price"), [("USD", "USDC", 60_000), ("USDC", "none", 54_000)]
)
async def test_the_operator_can_say_which_stablecoin_a_token_is(validator, token, setting, price):
    validator.start(token, f'stablecoin = "{setting}"')
    validator.server.prices["USDC"] = "0.9"
    assert await validator.btc() == (price, 3)


async def test_the_own_book_is_in_the_token_already(validator, monkeypatch):
    monkeypatch.setattr(OwnBook, "quote", lambda _, _asset, now_ms: Quote(Fraction(60_000), now_ms))
    validator.start("USDC")
    validator.server.prices["USDC"] = "0.9"
    assert await validator.btc() == (60_000, 4)
    assert validator.view("own-book").prices["BTC-PERP"] == 600_000


async def test_without_a_recent_rate_nothing_is_reported(validator):
    validator.start("USDC")
    validator.server.prices["USDC"] = "1"
    await validator.btc()
    del validator.server.prices["USDC"]
    assert await validator.btc() == (54_000, 3)
    assert await validator.btc(after_s=30) is None


async def test_one_exchange_does_not_move_the_rate(validator):
    validator.start("USDC")
    validator.server.prices["USDC"] = "1"
    validator.server.still["kraken", "USDC"] = "0.5"
    assert await validator.btc() == (54_000, 3)


async def test_resting_books_decide_between_two_moving_ones_that_disagree(validator):
    validator.start("DAI")
    validator.server.prices["DAI"] = "1"
    validator.server.still["gemini", "DAI"] = "1"
    await validator.btc()
    validator.server.still["kraken", "DAI"] = "0.98"
    assert await validator.btc(after_s=60) == (54_000, 3)


async def test_resting_books_give_a_rate_until_a_moving_one_contradicts_them(validator):
    validator.start("DAI")
    validator.server.still = {(name, "DAI"): "1" for name in THREE}
    assert await validator.btc() == await validator.btc(after_s=900) == (54_000, 3)
    validator.server.still["kraken", "DAI"] = "0.9"
    assert await validator.btc() is None
    assert validator.view("kraken").trouble == "fewer than 2 exchanges agree on the price of DAI"
