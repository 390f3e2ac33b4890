"""A validator reports what its sources say, once there are perpetual markets."""

import time
from contextlib import aclosing
from fractions import Fraction

import pytest
import trio

from outcry.consensus import BlocksWanted
from outcry.exchange import BlockInput, Exchange
from outcry.exchange.types.genesis import Market, MarketRules, Token
from outcry.features.perpetuals.service.oracle.own_book import BEHIND_MS_MAX, OwnBook
from outcry.features.perpetuals.service.oracle.reporting import PriceReporter
from outcry.features.perpetuals.service.service import ORACLE_SHOWN, market_metrics
from outcry.node.telemetry.metrics import from_statistics
from outcry.primitives.prices import Price, decode_prices
from tests.exchange.world import World, buy, sell
from tests.node.oracle.configured import DEVELOPMENT, GENESIS_MS, REAL, configured, genesis_on
from tests.node.oracle.ticker_server import TickerServer

BTC, ETH, XOM = 1, 2, 3
WAIT_S = 20


def reporter_of(folder, lines="", chain_id=DEVELOPMENT, now_ms=lambda: GENESIS_MS, dollar="USD"):
    """A reporter, and its exchange before the first block."""
    genesis = genesis_on(chain_id, dollar)
    exchange = Exchange(genesis.exchange, genesis.network_id())
    config = configured(folder, lines)
    reporter = PriceReporter(config, genesis, exchange, lambda: False, now_ms, exchange.due_ms)
    return reporter, exchange


def open_markets(exchange):
    exchange.apply(BlockInput(1, GENESIS_MS, ()))


def asking(server, *names):
    return "source = [" + ", ".join(f'"{name}:{server.url(name)}"' for name in names) + "]"


def test_a_development_chain_has_prices_without_any_setting(tmp_path):
    reporter, exchange = reporter_of(tmp_path)
    open_markets(exchange)
    wanted = [Price(BTC, 600_000, 0, 1), Price(ETH, 300_000, 0, 1), Price(XOM, 100_000, 0, 1)]
    assert decode_prices(reporter.report(GENESIS_MS).report) == wanted
    (view,) = reporter.sources()
    assert (view.kind, view.prices["BTC-PERP"], view.trouble) == ("simulated", 600_000, "")


@pytest.mark.parametrize("fault", ["silent", "stuck"])
def test_without_prices_the_report_is_replaced_by_nothing(tmp_path, fault):
    reporter, exchange = reporter_of(tmp_path, f'fault = "{fault}"', now_ms=lambda: 60_000)
    open_markets(exchange)
    assert reporter.report(60_000).report == b""
    (view,) = reporter.sources()
    assert (view.prices, view.trouble) == ({}, f'it has the fault "{fault}"')


async def test_a_report_is_made_twice_a_second(tmp_path, autojump_clock):
    (reporter, exchange), posted = reporter_of(tmp_path), []
    open_markets(exchange)
    with trio.move_on_after(1.9):
        await reporter.run(lambda event: posted.append((event, autojump_clock.current_time())))
    assert [time_s for event, time_s in posted if event != BlocksWanted()] == [0, 0.5, 1, 1.5]


@pytest.mark.parametrize(("later_ms", "wishes"), [(1_000, 0), (4_096_000, 1)])
async def test_a_price_that_has_moved_far_ends_a_rest(tmp_path, later_ms, wishes, autojump_clock):  # noqa: ARG001
    # The default walk follows from the network's id, and 3 in 100 end near their first prices.
    posted, walk = [], 'source = ["walk:7"]'
    reporter, exchange = reporter_of(
        tmp_path, walk, now_ms=lambda: GENESIS_MS + later_ms * bool(posted)
    )
    open_markets(exchange)
    with trio.move_on_after(0.9):
        await reporter.run(posted.append)
    assert posted.count(BlocksWanted()) == 1 + wishes, "the first price ends one, too"


async def test_nobody_is_contacted_on_a_network_without_perpetual_markets(tmp_path, autojump_clock):
    with TickerServer() as server:
        lines, posted = asking(server, "kraken", "coinbase", "bitstamp"), []
        reporter, _ = reporter_of(tmp_path, lines, REAL, dollar="EUR")
        autojump_clock.autojump_threshold = 0.02  # time for a request, if there were one
        with trio.move_on_after(5):
            await reporter.run(posted.append)
        assert (posted, list(server.asked)) == ([], [])
    assert {view.trouble for view in reporter.sources()} == {"there are no perpetual markets yet"}


async def test_exchanges_are_asked_and_a_broken_one_is_left_out(tmp_path):
    with TickerServer() as server:
        server.failures["gemini"] = "html"
        lines = asking(server, "kraken", "coinbase", "cryptocom", "gemini")
        reporter, exchange = reporter_of(tmp_path, lines, REAL, lambda: time.time_ns() // 10**6)
        send, posted = trio.open_memory_channel(100)
        with trio.fail_after(WAIT_S):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(reporter.run, send.send_nowait)
                open_markets(exchange)
                reports = (event.report async for event in posted if event != BlocksWanted())
                async with aclosing(reports):
                    while len(prices := decode_prices(await anext(reports))) < 2:
                        pass
                nursery.cancel_scope.cancel()
    assert prices == [Price(BTC, 600_001, 0, 3), Price(ETH, 300_007, 0, 3)]
    found = {
        (metric.name, *metric.labels.values()): metric.value
        for metric in from_statistics("outcry_oracle", reporter.statistics(), ORACLE_SHOWN)
    }
    assert found["outcry_oracle_sources", "BTC-PERP"] == 3
    assert [found["outcry_oracle_source_up", name] for name in ("kraken", "gemini")] == [1, 0]


def test_metrics_name_the_state_of_each_market(tmp_path):
    _, exchange = reporter_of(tmp_path)
    open_markets(exchange)
    found = [
        tuple(metric.labels.values())
        for metric in market_metrics(exchange.perpetuals.markets())
        if metric.value
    ]
    assert found == [(f"{asset}-PERP", "halted") for asset in ("BTC", "ETH", "XOM")]


def spot(**rules):
    """A lot is 0.00001 BTC, and a tick 20 dollars for a whole one; there are a bid and an ask."""
    market = Market("BTC-USD", 0, 1, 1_000, 2, 0, 0, MarketRules(**rules))
    world = World(tokens=[Token("BTC", 8), Token("USD", 4)], markets=[market])
    world.run(world.alice.envelope(buy(2_999, 1)), world.bob.envelope(sell(3_002, 1)))
    return world


def test_the_own_book_says_the_middle_of_bid_and_ask_in_dollars():
    exchange = spot().exchange
    book = OwnBook(exchange, lambda: False)
    assert (book.quote("BTC", exchange.time_ms).price, book.trouble) == (Fraction(60_010), "")
    assert book.quote("ETH", exchange.time_ms) is None
    assert book.trouble == "there is no spot market for ETH"


def test_the_own_book_says_nothing_without_a_bid():
    world = spot()
    world.run(world.bob.envelope(sell(2_999, 1)))
    assert OwnBook(world.exchange, lambda: False).quote("BTC", world.exchange.time_ms) is None


def test_the_own_book_says_nothing_while_it_is_halted():
    exchange = spot(band_ppm=50_000, halt_ms=60_000, opening_ms=60_000).exchange
    book = OwnBook(exchange, lambda: False)
    assert (book.quote("BTC", exchange.time_ms), book.trouble) == (None, "BTC-USD is halted")


@pytest.mark.parametrize(("is_behind", "later_ms"), [(True, 0), (False, BEHIND_MS_MAX + 1)])
def test_the_own_book_says_nothing_while_the_node_is_behind(is_behind, later_ms):
    exchange = spot().exchange
    book = OwnBook(exchange, lambda: is_behind)
    assert book.quote("BTC", exchange.time_ms + later_ms) is None
    assert book.trouble == "this node is behind"
