"""Isolated subaccounts, and the ways out of margin: rollup blocks, requests, closing an account."""

import pytest
from msgspec.structs import replace

from outcry.exchange import BlockInput, EntryKind, admit, unsealed
from outcry.exchange.envelope import seal_envelope
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import (
    CancelAll,
    CloseAccount,
    Conditional,
    Lifetime,
    Side,
    Transfer,
    Trigger,
)
from outcry.exchange.types.events import Forfeited, Withdrawn
from outcry.exchange.types.faults import StateCorrupt, VoidBondMissing
from outcry.features.perpetuals.types.actions import AddMargin, Isolate
from outcry.features.perpetuals.types.events import Isolated
from outcry.primitives.ed25519 import SigningKey
from tests.exchange.perpetual_world import (
    BTC,
    ETH,
    FIRST,
    INSURANCE,
    TOKENS,
    USD,
    USD_TOKEN,
    WALLET,
    PerpetualWorld,
    of,
    reduce,
)
from tests.exchange.perpetuals.history import BookedWorld
from tests.exchange.test_sealed import GROUP
from tests.exchange.world import DOMAIN, FEES, NETWORK, buy, codes, restored, sell


@pytest.fixture
def world():
    """Bob quotes 1,000 lots on both sides of the mark."""
    made = BookedWorld(200_000 * USD)
    made.alice, made.bob = made.trader(1_000 * USD), made.trader(100_000 * USD)
    made.must(made.bob, sell(600_000, 1_000, market=BTC), buy(599_000, 1_000, market=BTC))
    return made


def isolated(lots, dollars=100, market=BTC, **changes):
    return Isolate(buy(FIRST[market], lots, market=market, **changes), dollars * USD, 50)


def request(world, trader, kind, units=0):
    return world.tick(report=[world.chain.add(trader.address, USD_TOKEN, units, kind)])


def test_an_isolated_position_loses_its_own_margin_and_no_more(world):
    world.must(world.alice, isolated(70))
    assert (world.size(world.alice), world.size(world.alice, subaccount=16)) == (0, 70)
    world.must(world.bob, CancelAll(BTC))
    world.set_price(560_000)
    assert [view.value for view in world.perpetuals.margins(world.alice.address)] == [1_000 * USD]
    assert world.balance(world.alice, USD_TOKEN) == (WALLET - 100 * USD, 0)


def test_closing_it_sends_the_money_home(world):
    world.must(world.alice, isolated(50), isolated(50))
    assert world.margin(world.alice, 16).cash == 191 * USD
    world.must(world.alice, reduce(Side.SELL), subaccount=16)
    assert world.balance(world.alice, USD_TOKEN) == (WALLET - 19 * USD - 8_985_000, 0)
    assert world.margin(world.alice, 16).isolated is None


def test_so_does_an_order_that_found_nobody(world):
    world.must(world.alice, isolated(10, market=ETH, lifetime=Lifetime.IOC))
    assert world.balance(world.alice, USD_TOKEN) == (WALLET, 0)


def test_a_refused_order_opens_no_subaccount_and_moves_no_money(world):
    assert codes(world.act(world.alice, isolated(100), isolated(1, 10**7))) == ["E213", "E105"]
    assert len(world.exchange.accounts_of(world.alice.address)) == 1


def test_it_trades_in_one_market_and_has_no_subaccounts(world):
    world.must(world.alice, isolated(10))
    wanted = buy(300_000, 1, market=ETH), isolated(1)
    assert codes(world.act(world.alice, *wanted, subaccount=16)) == ["E247", "E247"]


def test_a_subaccount_with_money_or_a_key_of_its_own_is_left_alone(world):
    world.run(world.alice.authorize(key=SigningKey(b"k" * 32), subaccount=16))
    result = world.must(
        world.alice, Transfer(USD_TOKEN, 1, 15), isolated(1), isolated(1, market=ETH)
    )
    assert [event.number for event in of(result, Isolated)] == [14, 13]
    world.must(world.bob, *(Transfer(USD_TOKEN, 1, number) for number in range(1, 17)))
    assert codes(world.act(world.bob, isolated(1))) == ["E247"]


def test_a_rollup_block_is_cut_when_a_mark_has_moved_5_percent_since_the_last(world):
    world.must(world.alice, buy(600_000, 100, market=BTC))
    cut = [
        world.set_price(price)[0].rollup is not None
        for price in (629_999, 630_000, 599_000, 598_500)
    ]
    assert cut == [False, True, False, True]
    leaf = world.balances.leaf(world.exchange.accounts.known(world.alice.address).index)
    assert leaf == (world.alice.address, (0, WALLET + (991 - 15) * USD, 0, 0))


def test_the_insurance_is_the_companys_to_take_if_the_network_ends(world):
    world.set_price(630_000)
    assert world.balances.leaf(world.exchange.accounts.known(INSURANCE).index)[0] == FEES


def test_a_request_to_withdraw_cancels_opening_orders_and_pays_what_may_leave(world):
    world.must(world.alice, buy(600_000, 100, market=BTC), buy(590_000, 500, market=BTC))
    world.must(world.alice, reduce(Side.SELL, 610_000))
    (paid,) = of(request(world, world.alice, EntryKind.WITHDRAW), Withdrawn)
    assert paid.units == WALLET + (991 - 600) * USD
    assert [order.price for order in world.exchange.open_orders(world.alice.address)] == [610_000]


def test_it_takes_no_more_margin_than_it_asks_for(world):
    request(world, world.alice, EntryKind.WITHDRAW, WALLET + 7)
    assert world.margin(world.alice).cash == 1_000 * USD - 7


def test_a_request_to_close_closes_positions_as_offers_come_and_then_pays_the_rest(world):
    world.must(world.alice, buy(600_000, 100, market=BTC), isolated(10))
    world.must(
        world.bob, CancelAll(BTC), buy(600_000, 60, market=BTC), buy(500_000, 99, market=BTC)
    )
    results = [request(world, world.alice, EntryKind.CLOSE), world.tick()]
    assert (world.size(world.alice), [item.units for item in of(results, Withdrawn)]) == (
        40,
        [WALLET - 100 * USD],
    )
    world.must(world.bob, buy(600_000, 50, market=BTC))
    paid = of(world.tick(), Withdrawn)
    assert [(item.recipient, item.units) for item in paid] == [
        (world.alice.address, 982 * USD),
        (world.alice.address, 98_200_000),
    ]


def test_an_account_without_positions_closes_with_its_margin_and_that_of_its_subaccounts(world):
    world.must(world.alice, Transfer(USD_TOKEN, 5, 1))
    world.must(world.alice, AddMargin(USD_TOKEN, 5), subaccount=1)
    (paid,) = of(world.must(world.alice, CloseAccount()), Withdrawn)
    assert paid.units == WALLET + 1_000 * USD


def test_an_isolated_order_holds_the_main_account(world):
    world.must(world.alice, isolated(10, market=ETH))
    assert codes(world.act(world.alice, CloseAccount())) == ["E251"]


def test_a_snapshot_gives_the_same_bytes_again(world):
    world.must(world.alice, buy(600_000, 100, market=BTC), isolated(70), reduce(Side.SELL, 700_000))
    world.must(world.bob, CancelAll(BTC))
    world.set_price(589_000)
    assert world.perpetuals.liquidations.offered
    assert take(restored(world.exchange)) == take(world.exchange)


@pytest.mark.parametrize("units", [1, -(10**12)])
def test_margin_that_does_not_add_up_stops_the_exchange(world, units):
    house = world.perpetuals.clearing
    house.credit(house.of(world.exchange.accounts.known(world.alice.address)), units)
    last = world.blocks[-1]
    with pytest.raises(StateCorrupt):
        world.exchange.apply(BlockInput(last.height + 1, last.time_ms, ()))


def test_margin_covers_the_bond_of_a_seal_but_only_beyond_its_maintenance():
    """Else an isolated position could be closed only by an order that anybody can read."""
    world = PerpetualWorld(tokens=[replace(item, void_bond_units=20 * USD) for item in TOKENS])
    alice, bob = world.trader(), world.trader(100_000 * USD)
    world.must(bob, sell(600_000, 1_000, market=BTC))
    world.must(alice, isolated(70))
    before, address, lost = world.margin(alice, 16), alice.at(16), []
    for nonce in range(100, 105):
        wire = seal_envelope(alice.key, NETWORK, address, nonce, 99, [reduce(Side.SELL)], GROUP)
        admitted = admit(wire, DOMAIN)
        if nonce == 100:
            world.exchange.check(admitted, world.exchange.height + 1, under_way=2)
            with pytest.raises(VoidBondMissing):
                world.exchange.check(admitted, world.exchange.height + 1, under_way=3)
        lost += [event.units for event in of(world.run(unsealed(admitted, None)), Forfeited)]
    assert lost == [20 * USD] * 3 + [before.equity - before.maintenance - 60 * USD]
    world.tick()
    assert world.size(alice, subaccount=16) == 70


def test_who_isolates_an_order_after_a_request_to_close_has_come_back(world):
    world.must(world.bob, CancelAll(BTC), sell(600_000, 1_000, market=BTC))
    world.must(world.alice, isolated(10))
    request(world, world.alice, EntryKind.CLOSE)
    world.deposit(world.alice.address, USD_TOKEN, 1_000 * USD, world.alice.authorize())
    world.must(world.alice, isolated(10))
    world.must(world.bob, buy(590_000, 1_000, market=BTC))
    world.tick()
    assert world.size(world.alice, subaccount=16) == 20


def test_a_restored_node_writes_the_same_snapshot_although_an_order_was_refused_before(world):
    """Only the node that saw the refusal has an empty margin for the account."""
    carol, order = world.trader(leverage=0), buy(600_000, 1, market=BTC)
    assert codes(world.act(carol, order)) != []
    twin = restored(world.exchange)
    world.must(carol, Conditional(order, Trigger.FALLS, 1, 0, ""))
    twin.apply(world.blocks[-1])
    assert take(twin) == take(world.exchange)
