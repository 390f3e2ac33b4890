"""Markets, books and what was traded on the command line, where some orders meet in auctions."""

import json
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.client import Grid
from outcry.devnet.live.price import read_prices
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.service.oracle.replay import read_replay
from outcry.node.api.server import serve_api
from tests.genesis import make_market_genesis
from tests.node.api.api_served import in_thread
from tests.node.api.api_world import CALL, Trader, World, buy, sell

STEP_TIMEOUT_S = 60
Outcry = Callable[..., Any]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of a node whose market for auctions has a crossed book; the other one trades."""
    urls: list[str] = []

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        alice, bob = Trader(1), Trader(2)
        await world.fund(alice, bob)
        await world.do(alice, sell(100, 5, market=2))
        await world.do(bob, buy(110, 7, market=2))
        await world.do(alice, sell(200, 5), sell(211, 2), sell(213, 4), buy(199, 1), buy(101, 8))
        await world.do(bob, buy(200, 5), sell(199, 1))
        urls.append(await nursery.start(serve_api, world.node, "127.0.0.1", 0))

    with in_thread(tmp_path_factory.mktemp("world"), furnish):
        yield urls[0]


@contextmanager
def following(url: str, words: list[str]) -> Iterator[subprocess.Popen[str]]:
    """A command that goes on until it is interrupted, which happens at the end."""
    process = subprocess.Popen(
        [sys.executable, "-m", "outcry.cli.main", *words],
        env={**os.environ, "OUTCRY_NODE": url},
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        yield process
    finally:
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=STEP_TIMEOUT_S)


def test_a_crossed_book_says_what_an_auction_would_come_to(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("book", CALL, "--json", "--node", node).out)
    assert told["auction"] == {"price": "110", "size": "0.0005", "imbalance": "0.0002"}
    shown = outcry("book", CALL, "--node", node).out
    assert "auction now: 0.0005 at 110, imbalance 0.0002" in shown
    assert "auction" not in outcry("book", "BTC-USD", "--node", node).out


def test_markets_are_listed_with_their_rules(node: str, outcry: Outcry) -> None:
    rows = json.loads(outcry("market", "list", "--json", "--node", node).out)["markets"]
    assert {row["market"]: row["auction_ms"] for row in rows}[CALL] == 10_000
    assert "uniform-price" in outcry("market", "list", "--node", node).out


def test_fees_are_shown_by_tier_and_by_who_got_them(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("fees", "rates", "btc-usd", "--json", "--node", node).out)
    assert told["rates"][1] == {
        "volume": "1000",
        "maker_percent": 0.005,
        "taker_percent": 0.04,
        "rebate_percent": 0,
    }
    assert "from USD" in outcry("fees", "rates", "BTC-USD", "--node", node).out
    told = json.loads(outcry("fees", "shares", "--json", "--node", node).out)
    usd, btc, _ = told["collected"]
    assert float(usd["collected"]) > 0 < float(btc["company"])
    assert "development fund" in outcry("fees", "shares", "--node", node).out


def test_an_account_says_what_the_next_tier_needs(node: str, outcry: Outcry) -> None:
    shown = outcry("account", Trader(1).hex, "--node", node).out
    assert "fees of tier 0: traded" in shown
    assert " more for the next tier" in shown


def test_a_book_is_merged_into_steps_of_a_price(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("book", "BTC-USD", "--group", "10", "--json", "--node", node).out)
    assert (told["bids"], told["asks"]) == ([["100", "0.0008"]], [["220", "0.0006"]])
    shown = outcry("book", "BTC-USD", "--node", node).out.replace("│", " ").splitlines()
    assert "0.0008 0.0008 101 211 0.0002 0.0002" in [" ".join(line.split()) for line in shown]
    refused = outcry("book", "BTC-USD", "--group", "0.5", "--node", node)
    assert (refused.code, "cannot be 0.5\n  next: the nearest is 1" in refused.err) == (2, True)


def test_the_last_day_of_markets_is_shown(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("market", "statistics", "--json", "--node", node).out)["statistics"]
    assert [row["market"] for row in told] == ["BTC-USD", "ETH-USD", CALL]
    expected = {"last": "199", "open": "200", "change_percent": -0.5, "volume": "0.0006"}
    assert expected.items() <= told[0].items()
    assert (told[0]["quote_volume"], told[0]["bid"], told[0]["ask"]) == ("0.1199", "101", "211")
    assert "BTC-USD" not in outcry("market", "statistics", "eth-usd", "--node", node).out


def test_candles_of_four_hours_are_shown(node: str, outcry: Outcry) -> None:
    words = ["market", "candles", "BTC-USD", "--interval", "4h", "--json", "--node", node]
    (candle,) = json.loads(outcry(*words).out)["candles"]
    assert (candle["open"], candle["close"], candle["quote_volume"]) == ("200", "199", "0.1199")


@pytest.mark.parametrize("command", [["trades"], ["market", "candles"]])
def test_a_printed_table_is_a_file_of_prices(
    node: str, outcry: Outcry, tmp_path: Path, command: list[str]
) -> None:
    (file := tmp_path / "prices.txt").write_text(outcry(*command, "BTC-USD", "--node", node).out)
    genesis = make_market_genesis()
    grid = Grid(genesis, "XOM-USD")
    time_ms, ticks = read_prices(file, grid)[-1]
    assert ticks == grid.price("199")
    assert read_replay(file, terms_of(genesis.exchange)).at("BTC", time_ms).price == 199


def test_candles_are_shown_from_any_time_that_somebody_may_write(node: str, outcry: Outcry) -> None:
    words = ["market", "candles", "BTC-USD", "--interval", "1d", "--json", "--node", node]
    (candle,) = json.loads(outcry(*words).out)["candles"]
    day = candle["start"]
    for form in day, day[:10], str(int(datetime.fromisoformat(day).timestamp())):
        assert json.loads(outcry(*words, "--from", form).out)["candles"] == [candle]
        assert json.loads(outcry(*words, "--to", form).out)["candles"] == []
    refused = outcry(*words, "--from", "05/01/2026")
    assert (refused.code, "is not a valid time" in refused.err) == (2, True)


@pytest.mark.long
def test_a_merged_book_is_followed(node: str) -> None:
    words = ["book", "BTC-USD", "--group", "10", "--follow", "--json"]
    with following(node, words) as process:
        assert process.stdout is not None
        assert json.loads(process.stdout.readline())["bids"] == [["100", "0.0008"]]
    assert process.returncode == 130


def test_a_book_shows_its_band_and_when_it_reopens(tmp_path: Path, outcry: Outcry) -> None:
    served: list[Any] = []
    alice, bob = Trader(1), Trader(2)

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        await world.fund(alice, bob)
        await world.do(alice, sell(100, 1, market=1))
        await world.do(bob, buy(100, 1, market=1))
        served.extend([world, await nursery.start(serve_api, world.node, "127.0.0.1", 0)])

    with in_thread(tmp_path, furnish) as token:
        world, url = served
        assert (
            "trades are allowed from 90 to 110 now" in outcry("book", "ETH-USD", "--node", url).out
        )
        trio.from_thread.run(world.do, alice, sell(115, 3, market=1), trio_token=token)
        trio.from_thread.run(world.do, bob, buy(118, 5, market=1), trio_token=token)
        told = json.loads(outcry("book", "ETH-USD", "--json", "--node", url).out)
        assert (told["band"], told["auction"]["price"]) == (None, "118")
        shown = outcry("book", "ETH-USD", "--node", url).out
        assert f"halted: trading resumes with the auction at {told['reopens']}" in shown


@pytest.mark.long
def test_trades_are_followed_from_the_last_ones_on(tmp_path: Path) -> None:
    served: list[Any] = []
    alice, bob = Trader(1), Trader(2)

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        await world.fund(alice, bob)
        await world.do(alice, sell(200, 5))
        await world.do(bob, buy(200, 1))
        served.extend([world, await nursery.start(serve_api, world.node, "127.0.0.1", 0)])

    with in_thread(tmp_path, furnish) as token:
        world, url = served
        with following(url, ["trades", "BTC-USD", "--follow", "--json"]) as process:
            assert process.stdout is not None
            assert json.loads(process.stdout.readline())["number"] == 1
            trio.from_thread.run(world.do, bob, buy(200, 2), trio_token=token)
            assert json.loads(process.stdout.readline())["size"] == "0.0002"
    assert process.returncode == 130
