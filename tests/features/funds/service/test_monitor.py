"""The routes and the monitor of funds, and a fund's position among those of the pools."""

import json

import httpx
import pytest
import trio

from outcry.features.funds.lib.score_trail import AccountOwners
from outcry.features.funds.service import views
from outcry.features.funds.service.history import FundHistory, FundHistoryRecord
from outcry.features.funds.service.monitor import PROGRESS_FILE, FundMonitor
from outcry.features.funds.types.actions import AppointTreasury, JoinQueue
from outcry.features.funds.types.terms import BATCH_DELAY_MS
from outcry.features.notes.service import progress
from outcry.primitives import codec
from outcry.primitives.notes.entries import SHIELD_BOX_BYTES, decode_entry
from tests.features.funds.local_fund import FUND, open_fund, resolve
from tests.features.funds.rules.world import SHARES, FundWorld


@pytest.fixture
def monitors(monkeypatch):
    """Those that are asked for their metrics."""
    found, metrics = set(), FundMonitor.metrics
    monkeypatch.setattr(FundMonitor, "metrics", lambda one: found.add(one) or metrics(one))
    return found


def join(traders, level=10):
    assets = traders[0].funds.get(FUND).assets()
    offer, address = assets.cost(SHARES), assets.shares.to_bytes(32)  # another for each batch
    ticket = JoinQueue(FUND, SHARES, level, *offer, address, bytes(SHIELD_BOX_BYTES))
    for trader in traders:
        trader.confirm(trader.batch([ticket]))


def history_of(world):
    history = FundHistory()
    for wire in world.notes.entries:
        history.read(decode_entry(wire), world.exchange.accounts)
    history.advance(world.exchange.time_ms)
    return history


def test_a_view_has_the_assets_that_the_exchange_computes_with():
    world = FundWorld()
    world.buy()
    world.trade(100)
    view = views.fund_view(world.exchange.context, world.fund)
    assert view.assets() == world.fund.assets()
    assert any(view.assets().idle)


def test_a_wait_is_that_for_the_missing_owners_at_the_pace_of_the_last_day():
    world = FundWorld()
    providers = world.providers(20)
    for _ in range(2):
        world.join(providers, spare=9)
        world.batch()
    world.join(providers[:8], spare=9)
    [queue] = views.queue_views(world.exchange.context, history_of(world))
    assert (queue.purchases, queue.batches, queue.tickets) == (40, 2, 8)
    waits = [(level.missing, level.wait_ms) for level in queue.levels]
    assert waits == [(1, BATCH_DELAY_MS + 1_800_000), (41, None), (91, None)]


def test_a_redemption_counts_for_an_hour_and_a_purchase_for_ever():
    world = FundWorld()
    world.buy()
    world.redeem()
    assert history_of(world).redeemed.sums[FUND] == SHARES
    world.wait(3_600_000)
    later = history_of(world)
    assert (later.redeemed.sums[FUND], later.purchases) == (0, {(FUND, SHARES): 1})


def test_a_history_that_is_restored_after_each_entry_counts_the_same():
    world, history = FundWorld(), FundHistory()
    world.buy()
    world.redeem()
    world.join(world.providers(10), spare=9)
    world.batch()
    for wire in world.notes.entries:
        history.read(decode_entry(wire), world.exchange.accounts)
        data = codec.encode(history.record())
        history = FundHistory.restored(codec.decode(FundHistoryRecord, data, bytes_max=len(data)))
    whole = history_of(world)
    assert history.record() == whole.record()
    assert history.filled.sums == whole.filled.sums != {}


@pytest.mark.long
def test_a_new_monitor_reads_no_entry_that_was_saved(monitors, outcry_node, connect, monkeypatch):
    open_fund(outcry_node)
    trader = connect()
    trader.confirm(trader.transfer("USD", 100, 1))
    second = trader.subaccount(1)
    second.confirm(second.notes.shield("USD", 50))
    httpx.get(f"{outcry_node.url}/metrics", trust_env=False)
    [node] = (one._node for one in monitors)
    before, after = FundMonitor(node), FundMonitor(node)

    async def save():
        with trio.fail_after(60):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(before.run)
                while not node.config.path(f"data/{PROGRESS_FILE}").exists():
                    await trio.sleep(0.01)
                nursery.cancel_scope.cancel()

    monkeypatch.setattr(progress, "UNSAVED_ENTRIES_MIN", 1)
    trio.run(save)
    monkeypatch.setattr(after, "_unread", list)
    trio.run(after.refresh)
    assert after.history.subaccounts == {second.address: trader.address}


@pytest.mark.long
def test_alerts_come_and_go_and_need_nothing_in_memory(monitors, outcry, outcry_node, connect):
    def monitor(*words):
        done = outcry("fund", "monitor", "--node", outcry_node.url, *words)
        assert done.code == 0, done.err
        return done.out

    async def forget_history():
        [service] = monitors
        async with service._reading:
            service.history = FundHistory()

    open_fund(outcry_node)
    treasury, provider = connect(USD=5), connect()
    resolve(outcry_node, AppointTreasury(treasury.address))
    join([provider], level=50)
    assert "1 at level 50, wait over 1 h" in monitor()
    outcry_node.advance(3_600, step=3_600)
    assert "1 of its tickets expired in the last hour\nalert: the treasury has run" in monitor()
    metrics = httpx.get(f"{outcry_node.url}/metrics", trust_env=False).text
    assert f'outcry_funds_expired_tickets{{fund="{FUND}"}} 1.0' in metrics

    outcry_node._call(forget_history)
    outcry_node.deposit(treasury.address, XOM=100)
    outcry_node.advance(3_600, step=3_600)
    later = json.loads(monitor("--json"))
    assert (later["alerts"], later["queues"][0]["expired"]) == ([], 1)


@pytest.mark.long
def test_a_wallet_learns_whose_subaccount_has_shielded(outcry_node, connect):
    open_fund(outcry_node)
    trader, owners = connect(), AccountOwners()
    second = trader.subaccount(1)
    trader.confirm(trader.transfer("USD", 100, 1))
    second.confirm(second.notes.shield("USD", 50))

    async def query(asked, **parameters):
        return await trio.to_thread.run_sync(lambda: trader.query(asked, **parameters))

    trio.run(owners.update, query)
    assert owners.subaccounts == {second.address: trader.address}
