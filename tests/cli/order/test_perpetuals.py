"""A trader opens, watches and closes positions with commands, on a real validator."""

from collections.abc import Callable
from typing import Any

import pytest
import trio

from outcry.cli.chat.terminal.rooms import PublicRoom
from outcry.cli.chat.terminal.session import Session
from outcry.cli.chat.terminal.trading_panel import TradingPanel
from outcry.client import Trader, Viewer, Wallet
from tests.client.leveraged import MARK, MARKET, move_mark, with_margin
from tests.client.single_node import SingleNode
from tests.waiting import until

Outcry = Callable[..., Any]


@pytest.fixture
def traders(network: SingleNode, trade: Outcry) -> tuple[Outcry, Outcry]:
    """The commands of a maker with margin, and of a trader without, at the mark 60,000."""

    async def prepare() -> None:
        for name, margin in (("maker", 50_000), ("trader", 0)):
            wallet = Wallet.create()
            wallet.save(f"{name}.json", "secret", light=True)
            async with with_margin(network, wallet, margin):
                pass
        await move_mark(network, MARK)

    def of(name: str) -> Outcry:
        return lambda line, code=0: trade(*line.split(), "--wallet", f"{name}.json", code=code)

    network.steer("BTC", MARK)
    trio.run(prepare)
    return of("maker"), of("trader")


@pytest.mark.long
def test_a_position_from_its_margin_to_the_tax_report(
    network: SingleNode, trade: Outcry, traders: tuple[Outcry, Outcry]
) -> None:
    maker, trader = traders
    maker("order place BTC-PERP sell 0.1 60000")
    refused = trader("order place BTC-PERP buy 0.1", code=1).err
    assert "needs 300 USD of margin at 20x and 9 USD for the fee" in refused
    assert "outcry margin add 330 USD" in refused
    assert "309 USD are missing" in trader("order place BTC-PERP buy 0.1 --dry-run").out
    trader("margin add 1000 USD")
    for line in ("wallet balance", "risk"):
        assert "the margin is worth 1000 USD" in trader(line).out
    assert "the margin has no BTC" in trader("margin remove all BTC", code=1).err

    foreseen = trader("order place BTC-PERP buy 0.1 --leverage 10 --dry-run --json")
    assert (foreseen["margin"], trader("position list --json")["positions"]) == ("600", [])
    placed = trader("order place BTC-PERP buy 0.1 --leverage 10 --take-profit 66000")
    assert f"liquidation at {foreseen['position']['liquidation_price']}" in placed.err
    assert "0.1 filled at 60000, fee 9 USD" in placed.out
    assert "when the mark rises to 66000" in placed.out
    assert "sell all BTC-PERP" in trader("position protect BTC-PERP --stop-loss 55000").out
    listed = trader("position list --json")
    assert [(it["side"], it["entry"], it["leverage"]) for it in listed["positions"]] == [
        ("long", "60000", 10)
    ]
    assert [stop["size"] for stop in listed["stops"]] == ["0.1", "all"]
    assert "may leave the margin now, not 900" in trader("margin remove 900 USD", code=1).err
    assert trio.run(said_in_a_room, network).startswith(
        "sell 0.3 BTC-PERP at 60000: worth 18000 USD; takes 600 USD of margin, liquidation at 6"
    )

    maker("order place BTC-PERP buy 0.07 60100")
    assert "realised a profit of 5 USD" in trader("position close BTC-PERP 50%").out
    thin = trader("position close BTC-PERP").out
    assert "still open: long 0.03 BTC-PERP\nthe book had no more" in thin
    assert "so the position stays open" in trader("position close BTC-PERP", code=1).err
    maker("order place BTC-PERP buy all 59900 --reduce-only")
    closed = trader("position close BTC-PERP --price 59900 --json")
    assert (closed["closed"], closed["realised"], closed["left"]) == ("0.03", "-3", None)
    assert trader("order waiting --json")["orders"] == []
    trader("margin remove all USD")
    trader("margin add all USD")
    assert "open" in trader("order place BTC-PERP buy 0.001 59000").out  # margin covers the bond
    trader("order cancel-all")

    for line in ("order history", "trades BTC-PERP --mine", "margin history"):
        assert MARKET in trader(line).out
    for line in ("book", "trades", "market candles", "market funding", "market liquidations"):
        assert MARKET in trade(*line.split(), "btc-perp").out
    lines = [line.split(",") for line in trader("export").out.splitlines() if MARKET in line]
    assert [(it[2], it[7] or it[9]) for it in lines if not it[2].startswith("funding")] == [
        *(("realised loss", "3"), ("futures fee", "2.6955")),
        *(("realised profit", "2"), ("futures fee", "1.803")),
        *(("realised profit", "5"), ("futures fee", "4.5075")),
        ("futures fee", "9"),
    ]


@pytest.mark.long
def test_a_market_s_price_is_its_mark_whatever_was_traded(
    network: SingleNode, trade: Outcry
) -> None:
    async def watch() -> None:
        await move_mark(network, MARK)
        async with Viewer.connect(network.url) as viewer:
            panel = TradingPanel(viewer, MARKET)
            session = Session(PublicRoom(viewer, None, MARKET), panel)
            panel.follow(*await viewer.market_statistics(MARKET))
            async with trio.open_nursery() as nursery:
                nursery.start_soon(session._watch_mark, panel)
                await until(lambda: "BTC-PERP mark 60000" in session.below())
                nursery.cancel_scope.cancel()
            assert "falls" in panel.alert("59000")
            assert panel.follow_mark(viewer.grid(MARKET).price("58990")) == ["59000"]

    trio.run(watch)
    assert "the mark is 60000 now" in trade("market", "statistics", MARKET).out


async def said_in_a_room(network: SingleNode) -> str:
    async with Trader.connect(network.url, Wallet.load("trader.json", "secret")) as trader:
        desk, order = TradingPanel(trader, MARKET), ("sell", "0.3", "60000")
        closed = desk.closed({"cause": "deleveraging", "lots": -100, "price": 590_000})
        assert closed.startswith("deleveraging closed 0.1 BTC")
        return desk.preview(*order) + await desk.shortage(trader, *order)


@pytest.mark.long
def test_an_isolated_position_is_warned_of_helped_and_closed(
    network: SingleNode, traders: tuple[Outcry, Outcry]
) -> None:
    maker, trader = traders
    isolated = "order place BTC-PERP buy 0.1 --isolated 100 --leverage 100"
    maker("order place BTC-PERP sell 0.1 60000")
    assert "nothing was traded" in trader(f"{isolated} 59999 --lifetime ioc").out
    assert "at or beyond an exit" in trader(f"{isolated} --stop-loss 61000", code=2).err
    sent = trader(f"{isolated} --take-profit 66000 --stop-loss 40000")
    assert "the liquidation comes before the stop-loss" in sent.err
    assert "% from its liquidation price" in trader("position list").out
    placed = sent.out
    assert "isolated in subaccount 16;" in placed
    assert "when the mark rises to 66000" in placed
    assert "BTC-PERP with --account 16" in trader("order list").out

    trio.run(move_mark, network, 59_500)
    warned = trader("position list").out
    assert "the isolated position in BTC-PERP is near its liquidation" in warned
    trader("margin add 1000 USD --market BTC-PERP")
    trader("margin remove 100 USD --market BTC-PERP")
    assert "warning" not in trader("margin status").out

    offer = maker("position backstop BTC-PERP buy 0.5 --json")["backstops"][0]["order"]
    assert [item["order"] for item in maker("position list --json")["backstops"]] == [offer]
    maker(f"order cancel BTC-PERP {offer}")
    maker("order place BTC-PERP buy 0.1 59500")
    assert "a loss of 50 USD" in trader("position close BTC-PERP").out
    assert "E216" in trader("position close BTC-PERP", code=1).err
    assert "their own history: --account 16" in trader("margin history").out


@pytest.mark.long
def test_a_halt_is_shown_beside_the_position_and_closing_waits_for_its_end(
    network: SingleNode, traders: tuple[Outcry, Outcry]
) -> None:
    maker, trader = traders
    maker("order place BTC-PERP sell 0.01 60000")
    trader("margin add 1000 USD")
    trader("order place BTC-PERP buy 0.01")
    network.steer("BTC", 50_000)
    trio.run(halted, network)
    with network.without_prices():
        assert "its mark stands still, and the index is 50000" in trader("position list").out
        assert "close BTC-PERP --price PRICE" in trader("position close BTC-PERP", code=1).err
        maker("position close BTC-PERP --price 50000")
        assert "waits for the auction" in trader("position close BTC-PERP --price 50000").out
    trio.run(move_mark, network, 50_000)
    trio.run(move_mark, network, MARK)  # other tests share the network
    assert trader("position list --json")["positions"] == []


async def halted(network: SingleNode) -> None:
    async with Viewer.connect(network.url) as viewer:
        with trio.fail_after(30):
            while (await viewer.perpetuals.market(MARKET)).state != "halted":
                network.local.advance(1)


def test_markets_oracle_and_insurance_are_shown(network: SingleNode, trade: Outcry) -> None:
    trio.run(move_mark, network, MARK)
    assert "outcry market perpetuals" in trade("market", "list").out
    first = trade("market", "perpetuals", "--json")["markets"][0]
    assert (first["market"], first["mark"], first["leverage_max"]) == (MARKET, "60000", 100)
    assert "leverage up to" in trade("market", "perpetuals").out
    told = trade("oracle", "status", MARKET, "--json")
    assert [(it["validator"], it["verdict"]) for it in told["markets"][0]["reports"]] == [
        ("alice", "counts")
    ]
    assert told["sources"][0]["prices"] == {MARKET: "60000"}
    assert "sources of this node" in trade("oracle", "status").out
    assert "all margin is there" in trade("market", "insurance").out
    assert "choose one of BTC-PERP" in trade("market", "funding", "BTC-USD", code=2).err
