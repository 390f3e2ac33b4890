"""Prices of many markets, from the exchanges' requests for all tickers."""

import gzip
import json
from fractions import Fraction

import pytest
from structlog.testing import capture_logs

from outcry.features.perpetuals.rules.terms import listed_terms
from outcry.features.perpetuals.service.oracle import bulk
from outcry.features.perpetuals.service.oracle.median import is_fresh
from outcry.primitives.prices import decode_prices
from tests.node.oracle import test_counted_quotes, test_tickers
from tests.node.oracle.test_tickers import BTC, TOO_OFTEN, quote
from tests.node.oracle.ticker_server import BULK, Answer, Book

validator, world = test_counted_quotes.validator, test_tickers.world
each_exchange = pytest.mark.parametrize("name", BULK)


def following(world, name, **prices):
    world.server.prices |= prices
    ticker = world.ticker(name)
    for asset in prices:
        ticker.follow(asset, Fraction(1))
    return ticker


def list_markets(validator, count):
    """List markets whose tick is a thousandth of a token, at prices of 90 dollars, 180, 270..."""
    exchange = validator.exchange
    for number in range(1, count + 1):
        terms = listed_terms(exchange.genesis, f"A{number}X", Fraction(1), 1_000)
        exchange.perpetuals.add_terms(terms)
        exchange.context.open_market(terms.market)
        validator.server.prices[terms.asset] = 90 * number
    validator.reporter.report(validator.now_ms)


async def reported(validator):
    """The prices of listed markets, after two requests to each exchange."""
    for _ in range(2):
        validator.now_ms += 2_000
        for ticker in validator.tickers:
            await ticker.poll()
    return decode_prices(validator.reporter.report(validator.now_ms).report)[2:]


@pytest.mark.long
async def test_a_validator_prices_a_hundred_markets_while_one_exchange_is_down(validator):
    validator.start("USDC", names=BULK)
    validator.server.prices["USDC"] = "0.9"
    validator.server.failures["bitstamp"] = "html"
    list_markets(validator, 100)
    prices = [(one.ticks, one.sources) for one in await reported(validator)]
    assert prices == [(100_000 * number, 3) for number in range(1, 101)]
    assert (len(validator.server.asked), validator.server.limited) == (8, 0)


async def test_a_delisted_asset_costs_only_its_market_and_is_named(validator):
    validator.start(names=BULK)
    list_markets(validator, 2)
    _, second = await reported(validator)
    del validator.server.prices["A1X"]
    with capture_logs() as lines:
        assert await reported(validator) == [second]
    reason, view = "its answer has no bid and ask of A1X", validator.view("kraken")
    assert (view.trouble, view.market_troubles) == ("", {"A1X-PERP": reason})
    [line] = [line for line in lines if line["event"] == "price_not_reported"]
    assert (line["market"], line["troubles"]["kraken"]) == ("A1X-PERP", reason)


@each_exchange
async def test_a_dead_ticker_never_counts(validator, name):
    validator.start(names=BULK)
    validator.server.still[name, "A1X"] = "80"
    list_markets(validator, 2)
    for trouble in ("its book of A1X stands still", "it is stuck"):
        assert [one.sources for one in await reported(validator)] == [3, 4]
        assert validator.view(name).market_troubles["A1X-PERP"].startswith(trouble)
        assert validator.view(name).trouble == ""
        validator.now_ms += 300_000


@each_exchange
async def test_quotes_stay_fresh_within_the_limit_under_each_exchanges_symbols(world, name):
    prices = {"DOGE": "0.1", "XRP": "2", "ATOM": "5", "SOL": "150"}
    await world.poll(ticker := following(world, name, **prices))
    for _ in range(32 if name == "bitfinex" else 2):
        await world.poll(ticker)
        assert is_fresh(quote(ticker, "SOL"), world.now_ms)
    assert [quote(ticker, asset).price for asset in prices] == list(map(Fraction, prices.values()))
    assert (quote(ticker).price, world.server.limited) == (BTC, 0)


async def test_bitfinex_symbol_for_tether_prices_no_other_asset(world):
    ticker = following(world, "bitfinex", USDT="1")
    ticker.follow("UST", Fraction(1))
    await world.poll(ticker, 2)
    assert (quote(ticker, "USDT").price, quote(ticker, "UST")) == (1, None)


async def test_a_small_price_may_have_an_exponent(world):
    world.server.tops["bitfinex"] = ("4e-7", "4.02e-7")
    await world.poll(ticker := following(world, "bitfinex", PEPE="1"), 2)
    assert quote(ticker, "PEPE").price == Fraction("4.01e-7")


@each_exchange
@pytest.mark.parametrize("bid", [b"null", b'"\xff"', b"[{}]", b"9" * 20_000], ids=len)
async def test_a_malformed_ticker_costs_no_other(world, name, bid):
    good = Book("5", "5", "1", world.now_ms)
    body = BULK[name].answer({"BAD": good._replace(bid="?"), "SOL": good})
    body = body if isinstance(body, bytes) else json.dumps(body).encode()
    world.server.failures[name] = Answer(200, body.replace(b'"?"', b"?").replace(b"?", bid))
    await world.poll(ticker := following(world, name, BAD="5", SOL="5"))
    assert (ticker.quiet_quote("SOL").price, ticker.quiet_quote("BAD")) == (5, None)
    assert "of BAD" in ticker.trouble_with("BAD")


@pytest.mark.parametrize(
    ("body", "trouble"),
    [
        (b" " * (bulk.BULK_BYTES_MAX + 1), "is larger than"),
        (b"[" * (bulk.BRACKETS_ITEMS_MAX + 1), "has more than"),
        (b"[" * 16_000, "is not a list"),
        (b"[" + b"1," * bulk.ROWS_ITEMS_MAX + b"1]", "is not a list"),
        (b"[1, null, {}]", "has no bid and ask"),
    ],
    ids=range(5),
)
async def test_an_answer_beyond_the_bounds_gives_no_quote(world, body, trouble):
    packed = Answer(200, gzip.compress(body), {"Content-Encoding": "gzip"})
    world.server.failures["bitstamp"] = packed
    await world.poll(ticker := following(world, "bitstamp", SOL="5"))
    assert ticker.trouble.startswith(f"its answer {trouble}")


@each_exchange
async def test_a_refusal_of_all_tickers_brings_a_pause(world, name):
    world.server.failures[name] = "limit"
    pauses = await world.poll(ticker := following(world, name, SOL="5"))
    assert (pauses, ticker.trouble) == ([ticker.blocked_ms], TOO_OFTEN)
