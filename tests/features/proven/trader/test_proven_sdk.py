"""`trader.proven` at a validator that proves nothing, and that some tests make lie."""

import time
from contextlib import asynccontextmanager

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Lifetime, Trader, Wallet, faults, moving
from outcry.client.envelopes.nonces import BRIEF_ITEMS_MAX
from outcry.client.faults import RecordUnusable
from outcry.features.proven.client.faults import ProvenStateDoubtful, ProvenStepLate
from outcry.features.proven.client.viewer import ProvenViewer
from outcry.features.states.holder.faults import (
    ExitKeyMissing,
    OperatorFeeHigh,
    StateAccountMissing,
)
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.types.errors import StateBalanceShort
from tests.features.proven.nodes import proven_copy
from tests.wallet_records import damaged, full_disk

pytestmark = [pytest.mark.process, pytest.mark.usefixtures("_verified_once")]

MARKET = "XOM-USD"


@pytest.fixture(scope="module")
def node(proven_template, tmp_path_factory):
    """Its `alice` and `bob` have proven dollars and XOM."""

    async def deposit(wallet, token):
        node.mint(wallet.address, **{token: 1_000})
        async with connect(node, wallet) as trader:
            await trader.confirm(await trader.authorize())
            await trader.proven.deposit(token, 1_000)

    folder = tmp_path_factory.mktemp("proven")
    with proven_copy(proven_template, folder, settings="[proven]\nprovers = 0") as node:
        node.alice, node.bob = node.wallet(USD=100), node.wallet(USD=100)
        trio.run(deposit, node.alice, "USD")
        trio.run(deposit, node.bob, "XOM")
        yield node


def connect(node, wallet):
    return Trader.connect(node.url, wallet, evm=node.evm)


def other_device(wallet):
    return Wallet(wallet.evm.secret, wallet.trading_seed)


@asynccontextmanager
async def trading(node, wallet):
    """A trader that leaves no order in the book."""
    async with connect(node, wallet) as trader:
        yield trader
        await trader.confirm(await trader.proven.cancel())


@pytest.fixture
async def alice(node):
    async with trading(node, node.alice) as trader:
        yield trader


@pytest.fixture
def lie(monkeypatch):
    """Change each answer of a method of `viewer.proven`."""

    def change(name, changed):
        true = getattr(ProvenViewer, name)

        async def lying(*given):
            return changed(await true(*given))

        monkeypatch.setattr(ProvenViewer, name, lying)

    return change


async def bid(trader, **terms):
    return await trader.proven.wait(await trader.proven.buy(MARKET, 1, "0.5", **terms), "open")


async def test_a_market_order_trades_at_the_makers_price_and_waits_for_its_proof(node, alice):
    async with trading(node, node.bob) as bob:
        await bob.confirm(await bob.proven.sell(MARKET, 5, "1.05", lifetime=Lifetime.POST_ONLY))
        sent = await alice.proven.buy("xom/usd", 2, "1.1", lifetime=Lifetime.IOC)
        (fill,) = (await alice.proven.wait(sent, "matched")).fills
        assert (fill.sold, fill.got) == (2_100_000, 199_600_000)
        assert (await alice.proven.book(MARKET)).asks == [(10_500, 30)]
    with pytest.raises(ProvenStepLate, match="do not place it again"):
        await alice.proven.wait(sent.order, deadline_s=0.1)


@pytest.mark.parametrize(("lifetime", "span_s"), [(Lifetime.GTC, 86_400), (Lifetime.IOC, 60)])
async def test_an_order_expires_by_default(node, alice, lifetime, span_s):
    before = int(time.time())
    action = await alice.proven.placement(MARKET, "buy", 1, 1, lifetime)
    assert before <= action.consent.order.until - span_s <= max(time.time(), node.time_ms / 1_000)
    assert alice._submitter.needs_seal(action)


async def test_concurrent_orders_of_two_connections_get_distinct_numbers(node, alice):
    async with connect(node, node.alice) as second, trio.open_nursery() as nursery:
        for trader in [alice, second] * 3:
            nursery.start_soon(bid, trader)
    assert len({order.order for order in await alice.proven.orders()}) == 6


async def test_a_further_order_takes_one_request_and_no_chain(node, monkeypatch):
    for kept in ("HEIGHT", "COUNT", "SHARED_COUNT"):
        monkeypatch.setattr(f"outcry.client.envelopes.submission.{kept}_AGE_S_MAX", 600)
    async with Trader.connect(node.url, node.alice) as trader:
        for _ in range(BRIEF_ITEMS_MAX):  # each of these also asks for the count of nonces
            await bid(trader, lifetime=Lifetime.IOC)
        before = trader.http_statistics().attempts
        sent = await trader.proven.buy(MARKET, 1, "0.5", lifetime=Lifetime.IOC)
        assert trader.http_statistics().attempts == before + 1
        await trader.confirm(sent)


async def test_numbers_skip_the_place_of_an_open_order(alice):
    resting, session = await bid(alice), alice.proven._session
    ranks = [await session.take_rank(await session.view()) for _ in range(1_030)]
    assert set(range(ranks[0], ranks[-1])) - set(ranks) == {resting.order + 1_024}


async def test_after_another_devices_fence_one_order_is_refused(node, alice):
    await bid(alice)
    async with connect(node, other_device(node.alice)) as other:
        await other.confirm(await other.proven.revoke(token="USD", max_fee="0.01"))
    assert await alice.proven.orders() == []
    with pytest.raises(faults.OrderRejected, match="too low"):
        await bid(alice)
    assert (await bid(alice)).state == "open"


async def test_a_binding_cancellation_ends_one_order_for_an_accepted_fee(alice):
    first, second = await bid(alice), await bid(alice)
    with pytest.raises(OperatorFeeHigh, match=r"0\.01 USD"):
        await alice.proven.revoke(first.order, token="USD", max_fee=0)
    await alice.confirm(await alice.proven.revoke(first.order, token="USD", max_fee=1))
    assert [order.order for order in await alice.proven.orders()] == [second.order]


async def test_a_transfer_that_a_node_has_falsely_refused_is_made_once(node, alice, monkeypatch):
    async def refuse(sent):
        await Trader.confirm(alice, sent)
        raise faults.OrderRejected("E855", "too little", "", [])

    async def nothing(*_, **__):
        return []

    with monkeypatch.context() as patch:
        patch.setattr(alice, "confirm", refuse)
        patch.setattr(ProvenViewer, "history_of", nothing)
        for message in "too little", "lost its number":
            with pytest.raises(faults.ClientFault, match=message):
                await alice.proven.transfer("USD", 7, node.bob.account)
    await alice.proven.transfer("USD", 7, node.bob.account)
    movements = await alice.proven.history_of(node.bob.account, "movements")
    assert [one.units for one in movements if one.movement == "received"] == [7_000_000]


async def test_what_cannot_succeed_is_not_signed(node, alice):
    with pytest.raises(StateBalanceShort, match=r"5000\.01 USD"):
        await alice.proven.withdraw("USD", 5_000)
    with pytest.raises(faults.NotMainAccount):
        await bid(alice.subaccount(1))
    async with connect(node, Wallet.create()) as stranger:
        with pytest.raises(StateAccountMissing):
            await bid(stranger)


async def test_without_the_exits_key_nothing_is_moved(alice, monkeypatch):
    def missing(*_):
        raise ExitKeyMissing("no node has it")

    monkeypatch.setattr(StateFolder, "prepare_exit", missing)
    before = await alice.balances()
    with pytest.raises(ExitKeyMissing):
        await alice.proven.move("USD", 10)
    assert await alice.balances() == before


async def test_a_move_to_a_successor_names_the_proven_money_that_stays(alice):
    assert [one.commands for one in await moving.staying(alice, alice.wallet)] == [
        ["outcry state exit"]
    ]


def with_market(**changes):
    return lambda state: replace(state, markets=[replace(state.markets[0], **changes)])


def with_swapped_tokens(state):
    return replace(state, tokens=state.tokens[::-1])


@pytest.mark.parametrize(
    ("changed", "message"),
    [(lambda state: replace(state, state=0), "no signed root"), (with_swapped_tokens, "or unit")],
)
async def test_a_new_device_checks_the_state_by_root_and_chain(node, lie, changed, message):
    lie("status", changed)
    async with connect(node, other_device(node.alice)) as trader:
        with pytest.raises(ProvenStateDoubtful, match=message):
            await bid(trader)


@pytest.mark.parametrize(
    ("method", "changed", "fault"),
    [
        ("status", lambda state: replace(state, state=0), ProvenStateDoubtful),
        ("status", with_market(taker_ppm=10_001), OperatorFeeHigh),
        ("status", with_market(base=1, quote=0), faults.UnknownSymbol),
        ("accounts_of", lambda own: [replace(own[0], fence=2**24 - 1)], faults.NodeMisbehaved),
    ],
)
async def test_no_order_is_signed_after_a_nodes_lie(alice, lie, method, changed, fault):
    lie(method, changed)
    with pytest.raises(fault):
        await alice.proven.placement(MARKET, "buy", 1, 1)


async def test_a_nodes_tokens_and_steps_change_no_signed_amount(alice, lie):
    lie("status", lambda state: with_market(lot_units=10**8)(with_swapped_tokens(state)))
    order = (await alice.proven.placement(MARKET, "buy", 2, "1.5")).consent.order
    assert (order.sells, order.most, order.buys, order.least) == (1, 3_000_000, 0, 199_600_000)


async def test_an_unusable_record_stops_each_payment(node, tmp_path, monkeypatch):
    def interrupt(_steps):
        raise InterruptedError

    wallet, folder = node.wallet(USD=100), tmp_path / "wallet.under-way"
    wallet.save(tmp_path / "wallet", "secret", light=True)
    node.mint(wallet.address, USD=1_000)
    async with connect(node, wallet) as trader:
        await trader.confirm(await trader.authorize())
        for pay in (
            lambda: trader.proven.deposit("USD", 100),
            lambda: trader.proven.move("USD", 20),
            lambda: trader.proven.transfer("USD", 3, node.alice.account),
            lambda: trader.proven.withdraw("USD", 5),
        ):
            with full_disk(folder), pytest.raises(RecordUnusable):
                await pay()
            with monkeypatch.context() as patch:
                patch.setattr("outcry.features.proven.client.steps.Steps.end", interrupt)
                with pytest.raises(InterruptedError):
                    await pay()
            with damaged(folder), pytest.raises(RecordUnusable):
                await pay()
            await pay()
        movements = await trader.proven.history_of(wallet.account, "movements")
    assert sorted(one.units // 10**6 for one in movements) == [3, 5, 20, 100]
