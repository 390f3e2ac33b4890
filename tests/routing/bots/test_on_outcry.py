"""The market maker and the trend follower on a node, and the limits of all bots."""

import pytest
import trio

from outcry.client.faults import NodeUnreachable, Unanswered
from outcry.routing.bots.account import ORDER_S
from outcry.routing.bots.faults import InvalidBotFile, LossLimitReached
from outcry.routing.bots.running import run_bot, run_round
from outcry.routing.faults import AlreadyRunning
from tests.routing.bots.harness import MARKET, prices, quote
from tests.sizes import sample


@pytest.mark.long
async def test_a_maker_counts_and_cancels_only_its_own_orders(bots):
    async with bots.trader() as own, bots.trader() as other, bots.open("maker", own) as bot:
        await quote(other, "0.995", "1.005")
        await own.confirm(await own.buy(MARKET, 50))
        await own.confirm(await own.buy(MARKET, 1, "0.5"))
        await run_round(bot)
        await run_round(bot)
        assert bots.told("order", "price") == ["0.9985", "1.0015"]
        await other.confirm(await other.sell(MARKET, 20))
        await run_round(bot)
        assert await prices(own) == ["0.5", "0.9981", "1.0012"]
        with trio.move_on_after(0):
            await run_bot(bot, 0)
        assert await prices(own) == ["0.5"]
        assert bots.events[-1] == ("stopped", {"position": "19.98", "profit": "0.01"})


@pytest.mark.long
async def test_a_trend_follower_buys_up_to_its_limit_and_sells_that_again(bots):
    async with bots.trader() as own, bots.trader() as other:
        for bid, ask, rounds in ("0.999", "1", 1), ("1.01", "1.011", 3), ("0.95", "0.951", 3):
            await quote(other, bid, ask)
            async with bots.open("trend", own, position_max=40) as bot:
                await run_bot(bot, 0, rounds)
    assert bots.told("stopped", "position") == ["0", "39.92", "0"]


@pytest.mark.long
async def test_a_loss_after_a_kill_stops_the_bot_until_it_is_reset(bots):
    async with bots.trader() as own, bots.trader() as other:
        async with bots.open("maker", own) as bot:
            await run_round(bot)
        await other.confirm(await other.sell(MARKET, 20))
        for bid, ask in ("0.4", "0.401"), ("1.1", "1.101"):
            await quote(other, bid, ask)
            async with bots.open("maker", own) as bot:
                with pytest.raises(LossLimitReached, match=r"11\.96801 USD"):
                    await run_bot(bot, 0, 1)
            assert not await own.orders()
        async with bots.open("maker", own, reset=True) as bot:
            await run_round(bot)
        assert len(await own.orders()) == 2


@pytest.mark.long
@pytest.mark.parametrize("delay_s", sample([0, 2 * ORDER_S], 1))
async def test_an_order_without_an_answer_is_never_there_twice(bots, monkeypatch, delay_s):
    held = []

    async def hold(actions):
        held.append(actions)
        raise Unanswered("no answer")

    async with bots.trader() as own:
        with monkeypatch.context() as patch, pytest.raises(Unanswered):  # noqa: PT012
            patch.setattr(own, "batch", hold)
            async with bots.open("maker", own) as bot:
                await run_round(bot)
        bots.node.advance(delay_s, step=ORDER_S)
        async with bots.open("maker", own) as bot:
            await run_round(bot)
            await own.wait_executed(await own.batch(*held))
        assert len(await own.orders()) == 2


@pytest.mark.long
async def test_a_bot_waits_for_a_node_that_is_away(bots, monkeypatch):
    async with bots.trader() as own, bots.open("maker", own) as bot:
        status, outages = own.status, [NodeUnreachable("the node", "no answer")] * 3

        async def flaky():
            if outages:
                raise outages.pop()
            return await status()

        monkeypatch.setattr(own, "status", flaky)
        await run_bot(bot, 0, 4)
    assert bots.told("waiting", "code") == ["E442"]
    assert [name for name, _ in bots.events[-3:]] == ["order", "resumed", "stopped"]


async def test_only_a_dry_run_can_begin_beside_a_running_bot(bots):
    async with bots.trader() as own, bots.open("maker", own):
        with pytest.raises(AlreadyRunning):
            await bots.open("maker", own).__aenter__()
        sent = own.statistics().envelopes_sent
        async with bots.open("maker", own, dry_run=True) as bot:
            await run_bot(bot, 0, 1)
        assert bots.told("order", "side") == ["buy", "sell"]
        assert own.statistics().envelopes_sent == sent
        assert not list(bots.folder.glob("*/bots/*.json"))


async def test_values_have_to_fit_the_market_and_the_record(bots):
    async with bots.trader() as own:
        for name, value in ("size", "0.001"), ("loss_max", 0), ("market", "BTC-PERP"):
            with pytest.raises(InvalidBotFile, match=name):
                await bots.open("maker", own, **{name: value}).__aenter__()
        async with bots.open("maker", own) as bot:
            await bot.account.count()
        with pytest.raises(InvalidBotFile, match="has run as market-making in XOM-USD"):
            await bots.open("maker", own, market="BTC-PERP").__aenter__()
