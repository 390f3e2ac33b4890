"""Orders in perpetual markets are made for positions, and a real validator takes them."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.client import (
    AmountOffGrid,
    Grid,
    OrderRejected,
    Place,
    Reduce,
    Side,
    Trader,
    Trigger,
    Wallet,
)
from outcry.client.transport.http import Nodes
from outcry.exchange.types.actions import SIZE_LOTS_MAX
from outcry.exchange.types.faults import TriggerReached
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.types.errors import LeverageTooHigh, NoPosition
from tests.client.leveraged import DEADLINE_S, MARK, MARKET, POLL_S, move_mark, with_margin
from tests.client.single_node import SingleNode, local_network
from tests.client.test_examples import begin, end
from tests.released.examples import each_edition


@pytest.fixture
def unconnected(genesis: NetworkGenesis) -> Trader:
    """It only makes actions."""
    return Trader(Nodes(["http://127.0.0.1:9"]), genesis, Wallet.create())


def test_an_asset_has_steps_without_being_a_token(genesis: NetworkGenesis) -> None:
    grid = Grid(genesis, "eth/perp")
    assert (grid.base.symbol, grid.size_text(1), grid.price_text(1)) == ("ETH", "0.01", "0.01")
    assert (grid.size("1.5"), grid.price("3000.25")) == (150, 300_025)
    assert grid.fee_text("buy", 15_000) == grid.fee_text("sell", 15_000) == "1.5 USD"


def test_only_a_reduction_can_be_for_all(unconnected: Trader) -> None:
    order = unconnected.order(MARKET, "buy", "all", reduce_only=True)
    assert (order.size, unconnected.grid(MARKET).ordered_text(order.size)) == (SIZE_LOTS_MAX, "all")
    with pytest.raises(AmountOffGrid):
        unconnected.order(MARKET, "buy", "all")


def test_old_programs_see_spot_markets_only(unconnected: Trader) -> None:
    assert unconnected.symbols() == ["BTC-USD", "BTC-CALL"]


def test_a_sale_that_waits_can_open_a_short_position(unconnected: Trader) -> None:
    waiting = unconnected.when(unconnected.order(MARKET, "sell", "1"), Trigger.FALLS, MARK)
    assert type(waiting.order) is Place


@pytest.mark.parametrize(
    ("side", "prices", "triggers"),
    [
        (Side.BUY, (66_000, 57_000), [Trigger.RISES, Trigger.FALLS]),
        (Side.SELL, (57_000, 66_000), [Trigger.FALLS, Trigger.RISES]),
    ],
)
def test_exits_only_reduce_and_wait_for_the_mark(
    unconnected: Trader, side: Side, prices: tuple[int, int], triggers: list[Trigger]
) -> None:
    bracket: Any = unconnected.bracket(unconnected.order(MARKET, side, "1", client_id="a"), *prices)
    pair = unconnected.one_cancels_other(MARKET, side.opposite, "1", *prices, client_id="a")
    assert bracket.exits == pair[1:]
    assert [(item.when, item.other) for item in bracket.exits] == [
        (triggers[0], ""),
        (triggers[1], "a-profit"),
    ]
    assert {(type(it.order), it.order.side) for it in bracket.exits} == {(Reduce, side.opposite)}


async def test_too_much_leverage_is_refused_before_it_is_sent(unconnected: Trader) -> None:
    with pytest.raises(LeverageTooHigh, match="choose 10 or less"):
        await unconnected.perpetuals.set_leverage("XOM-PERP", 11)


@pytest.mark.long
async def test_a_stop_loss_closes_an_isolated_position_by_the_mark(network: SingleNode) -> None:
    network.steer("BTC", MARK)
    async with (
        with_margin(network, Wallet.create(), 50_000) as maker,
        with_margin(network, Wallet.create()) as trader,
    ):
        await move_mark(network, MARK)
        await maker.confirm(await maker.buy(MARKET, "0.1", MARK))
        order = trader.order(MARKET, "sell", "0.1")
        with pytest.raises(OrderRejected, match=r"needs 600 USD of margin at 10x.*--isolated 645 "):
            await trader.confirm(await trader.perpetuals.isolate(order, "100", 10))
        foreseen = await trader.perpetuals.preview(order, 10, "700")
        await trader.confirm(await trader.perpetuals.isolate(order, "700", 10))
        assert await trader.perpetuals.position(MARKET) == foreseen.after.positions[0]
        assert (await trader.perpetuals.margin()).positions == []

        with pytest.raises(TriggerReached, match="above the mark, 60000"):
            await trader.perpetuals.protect(MARKET, stop_loss=59_000)
        await trader.confirm(await trader.perpetuals.protect(MARKET, 50_000, 63_000))
        await trader.confirm(await trader.perpetuals.protect(MARKET, stop_loss=60_500))
        waiting = await (await trader.perpetuals.holder_of(MARKET)).waiting_orders()
        assert [item.trigger for item in waiting] == [500_000, 605_000]

        await maker.confirm(await maker.sell(MARKET, "0.1", 61_000))
        await move_mark(network, 61_000)
        with trio.fail_after(DEADLINE_S):
            while await trader.perpetuals.isolated(MARKET):
                await trio.sleep(POLL_S)
        with pytest.raises(NoPosition):
            await trader.perpetuals.close_position(MARKET)
        lost = 100_000 * 10**4 - (await trader.balances())[0].free
        funding = lost - (100 * 10**4 + 90_000 + 91_500)  # if a minute has ended
        assert -13 <= funding <= 10**4  # at the base rate a short gets 12.5 units


async def move_until_published(network: SingleNode, owner: Trader, price: int) -> None:
    """Move the mark, and wait for the channel `margin`: it skips marks that follow each other
    quickly."""
    ticks = owner.grid(MARKET).price(price)
    async with owner.stream("margin", account=owner.wallet.address.lower()) as updates:
        await anext(updates)
        await move_mark(network, price)
        async for update in updates:
            if update.data["margins"][0]["positions"][0]["mark"] == ticks:
                return


@pytest.fixture
def new_network(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SingleNode]:
    """One whose clock nobody has advanced: a key that is authorized there can chat at once."""
    with local_network(tmp_path_factory.mktemp("network")) as network:
        yield network


@each_edition("margin_warning.py")
@pytest.mark.process
async def test_a_bot_warns_once_in_each_episode(
    new_network: SingleNode, tmp_path: Path, examples: Path
) -> None:
    network = new_network
    network.steer("BTC", MARK)
    wallet = Wallet.create()
    wallet.save(tmp_path / "bot", "secret", light=True)
    async with (
        with_margin(network, wallet, 50_000) as maker,
        with_margin(network, Wallet.create(), 100) as owner,
        owner.private(tmp_path / "owner.private") as private,
    ):
        words = network.url, str(tmp_path / "bot"), owner.wallet.address
        bot = begin(examples / "margin_warning.py", *words, OUTCRY_PASSPHRASE="secret")
        try:
            await move_mark(network, MARK)
            await maker.confirm(await maker.sell(MARKET, "0.1", MARK))
            await owner.confirm(await owner.perpetuals.set_leverage(MARKET, 100))
            await owner.confirm(await owner.buy(MARKET, "0.1"))
            with trio.fail_after(DEADLINE_S):
                while not private.invitations:
                    await trio.sleep(POLL_S)
                async with private.listen(wallet.address) as messages:
                    await private.join(wallet.address)
                    assert "when a liquidation is near" in (await anext(messages)).text
                    await move_mark(network, 59_500)  # an equity of 41, and 29.75 have to stay
                    first = (await anext(messages)).text
                    for price in (59_600, 59_480, MARK, 59_490):
                        await move_until_published(network, owner, price)
                    second = (await anext(messages)).text
        finally:
            await trio.to_thread.run_sync(end, bot)
        assert first.startswith("your margin is near its liquidation: long 0.1 BTC, mark 59500, li")
        assert "mark 59490" in second
