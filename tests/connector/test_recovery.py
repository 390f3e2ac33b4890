"""A retry never trades twice, and no fill is missed, whatever was interrupted."""

import shutil

import pytest
import trio
from msgspec.structs import replace

from outcry.client import OutcomeUnknown, Side
from outcry.client.envelopes.submission import Submitter
from outcry.client.transport import archives
from outcry.connector.account import catch_up, follower, intents
from outcry.connector.account.feed import RESUMABLE_S_MAX, Feed
from outcry.connector.account.journal import RETRY_MS, Journal
from outcry.connector.account.mirror import Mirror
from outcry.connector.account.orders import Order
from outcry.connector.api import now_ms
from outcry.connector.faults import ConnectorJournalUnusable, ConnectorTooFarBehind
from outcry.consensus.timing import REST_MS_MAX
from tests.connector.bot import events, limit, market, refusal, running
from tests.waiting import WAIT_S, until

ORDER, FUTURES_ORDER = "/api/v3/order", "/fapi/v1/order"
XOM, BTC = {"symbol": "XOMUSD"}, {"symbol": "BTCUSD"}
ONCE = market("BUY", 10, newClientOrderId="once")


def lose_next_answer(monkeypatch, *, arrives):
    """Leave the outcome of the next envelope unknown. Return a list that gets its bytes."""
    deliver, lost = Submitter.deliver, []

    async def losing(submitter, wire, *others):
        if lost:
            return await deliver(submitter, wire, *others)
        lost.append(wire)
        if arrives:
            await deliver(submitter, wire, *others)
        raise OutcomeUnknown(bytes(32), "the line broke")

    monkeypatch.setattr(Submitter, "deliver", losing)
    return lost


def prune_orders(monkeypatch, time_ms):
    """Let nodes say that they lack the orders before this time."""
    read_horizons = archives.read_horizons

    async def pruned(nodes):
        found = await read_horizons(nodes)
        return replace(found, orders=replace(found.orders, time_ms=time_ms))

    monkeypatch.setattr(archives, "read_horizons", pruned)


@pytest.mark.exhaustive
@pytest.mark.parametrize("arrives", [False, True])
async def test_a_retry_after_an_unknown_outcome_trades_once(
    bot, maker, owner, monkeypatch, arrives
):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    lost = lose_next_answer(monkeypatch, arrives=arrives)

    unknown = await refusal(bot.post(ORDER, **ONCE))
    retried = await bot.post(ORDER, **ONCE)
    await maker.send_many(lost)

    assert (unknown.status, unknown.code) == (503, -1007)
    assert (retried["status"], len(retried["fills"])) == ("FILLED", 1)
    assert len(await owner.fills("XOM-USD")) == 1


@pytest.mark.long
async def test_a_retry_trades_once_even_if_the_journal_has_lost_its_last_commits(
    node, profile, maker, owner, tmp_path
):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    async with running(node.url, profile):
        pass
    flushed = shutil.ignore_patterns("*.intents.sqlite")  # before each envelope leaves
    shutil.copytree(profile.store.path(), tmp_path / "earlier", ignore=flushed)
    async with running(node.url, profile) as bot:
        first = await bot.post(ORDER, **ONCE)
    shutil.copytree(tmp_path / "earlier", profile.store.path(), dirs_exist_ok=True)
    async with running(node.url, profile) as bot:
        assert await bot.post(ORDER, **ONCE) == first
    assert len(await owner.fills("XOM-USD")) == 1


@pytest.mark.long
@pytest.mark.outcry(markets=["CALL-USD:auction=60000,reveal=5000,bond=1"])
async def test_a_second_market_of_a_pair_is_left_alone(outcry_node, profile, owner):
    await owner.confirm(await owner.buy("CALL-USD", 10, 1))
    async with running(outcry_node.url, profile) as bot:
        await owner.confirm(await owner.buy("CALL-USD", 10, 1))
        placed = await bot.post(ORDER, **limit("BUY", 10, 1))
        assert [one["orderId"] for one in await bot.get("/api/v3/openOrders")] == [
            placed["orderId"]
        ]
    assert len(await owner.orders("CALL-USD")) == 2


@pytest.mark.long
async def test_a_client_id_is_free_again_after_a_day(bot, maker, outcry_node, monkeypatch):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    first = await bot.post(ORDER, **ONCE)
    outcry_node.advance(90_000, step=90_000)
    await bot.post(ORDER, **limit("BUY", 10, "0.5"))
    assert (await refusal(bot.post(ORDER, **ONCE))).code == -2010  # the node's clock is not enough
    monkeypatch.setattr(intents, "now_ms", lambda: now_ms() + RETRY_MS + 1)
    assert (await bot.post(ORDER, **ONCE))["orderId"] > first["orderId"]


@pytest.mark.long
async def test_a_bot_that_reconnects_gets_the_fills_that_another_bot_has_had(bot, maker):
    await bot.post(ORDER, **limit("BUY", 50, 1))
    async with bot.user_data() as other:
        async with bot.user_data():
            pass
        await maker.confirm(await maker.sell("XOM-USD", 20))
        seen = await events(other, 1, "executionReport")
        async with bot.user_data() as socket:
            assert await events(socket, 1, "executionReport") == seen


@pytest.mark.long
async def test_what_happened_during_a_restart_is_streamed_afterwards(
    outcry_node, profile, maker, owner, monkeypatch
):
    monkeypatch.setattr(catch_up, "ROWS_MAX", 2)
    stop = {"algoType": "CONDITIONAL", "type": "STOP_MARKET", "triggerPrice": 59_500}
    async with running(outcry_node.url, profile) as bot:
        for name, price in ("amended", 60_000), ("cancelled", 59_000):
            await bot.post(FUTURES_ORDER, **limit("BUY", 1, price, **BTC, newClientOrderId=name))
        await bot.post(
            "/fapi/v1/algoOrder", **market("SELL", 1, **BTC, **stop, clientAlgoId="stop")
        )
        async with bot.user_data(futures=True):
            pass
    await maker.confirm(await maker.sell("BTC-PERP", "0.4"))
    await owner.confirm(await owner.replace("BTC-PERP", "amended", 1, 60_010))
    await maker.confirm(await maker.sell("BTC-PERP", "0.6"))
    await owner.confirm(await owner.cancel("BTC-PERP", "cancelled"))
    await maker.confirm(await maker.buy("BTC-PERP", 1, 59_400))
    outcry_node.set_price("BTC", 59_400)

    async with running(outcry_node.url, profile) as bot, bot.user_data(futures=True) as socket:
        reports = [one["o"] for one in await events(socket, 6, "ORDER_TRADE_UPDATE")]
        assert await bot.get("/fapi/v1/openOrders") == []
    assert [(one["c"], one["x"], one["X"], one["z"], one["rp"]) for one in reports] == [
        ("amended", "AMENDMENT", "NEW", "0.000", "0"),
        ("stop", "NEW", "NEW", "0.000", "0"),
        ("amended", "TRADE", "PARTIALLY_FILLED", "0.400", "0"),
        ("amended", "TRADE", "FILLED", "1.000", "0"),
        ("stop", "TRADE", "FILLED", "1.000", "-606"),
        ("cancelled", "CANCELED", "CANCELED", "0.000", "0"),
    ]


@pytest.mark.long
async def test_orders_from_before_the_first_start_keep_their_totals(node, profile, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 30, "0.99"))
    await owner.confirm(await owner.buy("XOM-USD", 10, client_id="ended"))
    await owner.confirm(await owner.buy("XOM-USD", 50, 1))
    async with running(node.url, profile) as bot, bot.user_data() as socket:
        await maker.confirm(await maker.sell("XOM-USD", 30))
        [report] = await events(socket, 1, "executionReport")
        ended = await bot.get(ORDER, **XOM, origClientOrderId="ended")
    assert (report["X"], report["Z"], ended["status"]) == ("FILLED", "49.8", "FILLED")


@pytest.mark.long
async def test_a_fill_outside_the_book_has_one_id_in_stream_and_history(bot, maker, owner):
    await maker.confirm(await maker.offer("XOM-USD", Side.SELL, 10, 1, to=owner.address))
    async with bot.user_data() as socket:
        await owner.confirm(await owner.accept((await owner.offers())[0]))
        [report] = await events(socket, 1, "executionReport")
    [trade] = await bot.get("/api/v3/myTrades", **XOM, fromId=report["t"])
    assert (report["X"], report["t"], report["i"]) == ("FILLED", trade["id"], trade["orderId"])


@pytest.mark.long
async def test_a_gap_that_is_too_long_stops_the_connector(node, profile, owner, monkeypatch):
    monkeypatch.setattr(catch_up, "MISSED_ROWS_MAX", 0)
    async with running(node.url, profile):
        pass
    await owner.confirm(await owner.buy("XOM-USD", 10, 1))
    with pytest.raises(ConnectorTooFarBehind):
        async with running(node.url, profile):
            pass


@pytest.mark.long
async def test_a_start_fails_if_the_node_has_pruned_the_gap(outcry_node, profile, monkeypatch):
    async with running(outcry_node.url, profile):
        pass
    outcry_node.advance(2)
    prune_orders(monkeypatch, outcry_node.time_ms)
    with trio.fail_after(WAIT_S), pytest.raises(ConnectorTooFarBehind, match="archive in --node"):
        async with running(outcry_node.url, profile):
            pass


@pytest.mark.long
async def test_a_restart_needs_no_history_of_the_time_in_which_the_account_was_quiet(
    outcry_node, profile, maker, monkeypatch
):
    skip_to, times = Mirror.skip_to, [0]

    def noting(mirror, time_ms):
        skip_to(mirror, time_ms)
        times.append(time_ms)

    monkeypatch.setattr(Mirror, "skip_to", noting)
    monkeypatch.setattr(follower, "QUIET_S", 0.1)
    order = limit("BUY", 50, 1, newClientOrderId="resting")
    async with running(outcry_node.url, profile) as bot:
        first = await bot.post(ORDER, **order)
        pruned_ms = outcry_node.time_ms + 500_000
        outcry_node.advance(600, step=600)
        await until(lambda: times[-1] > pruned_ms)
    await maker.confirm(await maker.sell("XOM-USD", 20))
    prune_orders(monkeypatch, pruned_ms)
    async with running(outcry_node.url, profile) as bot:
        retried = await bot.post(ORDER, **order)
    assert (retried["orderId"], retried["executedQty"]) == (first["orderId"], "20.00")


@pytest.mark.long
async def test_no_time_is_skipped_in_which_an_order_may_be_missing(outcry_node, owner, tmp_path):
    mirror = Mirror(Journal(tmp_path / "journal"), {}.get, print)
    await catch_up.skip_quiet_time(owner, mirror)
    quiet_ms = mirror.time_ms
    assert 0 < quiet_ms <= (await owner.status()).time_ms - REST_MS_MAX
    await owner.confirm(await owner.buy("XOM-USD", 10, 1))
    outcry_node.advance(600, step=600)
    await catch_up.skip_quiet_time(owner, mirror)
    assert mirror.time_ms == quiet_ms


def test_the_journal_forgets_only_orders_that_ended_long_ago(tmp_path):
    journal, terms = Journal(tmp_path / "journal"), ("XOM-USD", "", "buy", 1, 1, "gtc")
    kept = [Order(1, *terms), Order(2, *terms, end="filled", filled=1)]
    journal.save([*kept, Order(3, *terms, end="cancelled")], {4: 3}, 0)
    journal.save([], {}, RETRY_MS)
    assert journal.origin(4) == 3
    journal.save([], {}, RETRY_MS + 1)
    assert [*map(journal.by_number, (1, 2, 3)), journal.origin(4)] == [*kept, None, None]


async def test_no_bot_misses_events_whichever_of_two_comes_back_first(tmp_path):
    feed = Feed(Journal(tmp_path / "journal"), "spot")
    with feed.subscribe() as ahead, feed.subscribe():
        feed.publish("fill")
        feed.acknowledge(ahead, 1)
    with feed.subscribe() as first, feed.subscribe() as second:
        assert first.received == second.received == 0
        assert await feed.read(0) == [(1, b'"fill"')]


async def test_events_wait_for_a_lost_subscriber_only_for_a_while(tmp_path, mock_clock):
    feed = Feed(Journal(tmp_path / "journal"), "spot")
    with feed.subscribe():
        feed.publish("fill")
    feed.dismiss()
    assert feed.is_wanted
    mock_clock.jump(RESUMABLE_S_MAX + 1)
    with feed.subscribe() as cursor:
        assert cursor.received == 1


def test_a_damaged_journal_is_refused(tmp_path):
    (tmp_path / "journal").write_text("no database" * 100)
    with pytest.raises(ConnectorJournalUnusable):
        Journal(tmp_path / "journal")
