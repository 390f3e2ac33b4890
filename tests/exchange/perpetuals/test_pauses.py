"""A pause of perpetual markets is nobody's free option: marks stand, and margin stays."""

import pytest

from outcry.exchange import BlockInput, EntryKind, EpochInput, Exchange
from outcry.exchange.recovery import OWNER_PAUSES_MAX
from outcry.exchange.types.actions import CancelAll, CloseAccount, Withdraw
from outcry.exchange.types.events import Closed, Filled, Withdrawn
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.funding import Funding
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin
from outcry.features.perpetuals.types.events import Liquidating
from tests.exchange.perpetual_world import BTC, ETH, USD, USD_TOKEN, PerpetualWorld, of
from tests.exchange.recovering import Recovering, plant
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, make_staking
from tests.exchange.world import NETWORK, buy, codes, make_genesis, sell

MARK = 600_000


class Network(PerpetualWorld, Recovering):
    """`long` has 0.1 BTC on 600 dollars and an open order; `short` is on the other side."""

    def __init__(self):
        super().__init__(staking=make_staking())
        self.long, self.short = self.trader(600 * USD), self.trader(6_000 * USD)
        self.trade(self.long, self.short, 100, MARK)
        self.must(self.long, buy(MARK // 2, 1, market=BTC))

    def make_exchange(self, **changes):
        return Exchange(make_genesis(**changes), NETWORK, VALIDATORS, VAULT)


def fail_in_btc(monkeypatch):
    plant(monkeypatch, Funding, "update", lambda _, __, contract, *___: contract.number == BTC)


def fail_everywhere(monkeypatch):
    plant(monkeypatch, Perpetuals, "begin_block")


@pytest.mark.exhaustive
@pytest.mark.parametrize("fail", [fail_in_btc, fail_everywhere])
def test_margin_behind_a_paused_position_stays_whatever_its_owner_tries(monkeypatch, fail):
    network = Network()
    fail(monkeypatch)
    network.prices[BTC] = MARK * 92 // 100
    network.tick()
    long, equity = network.long, network.margin(network.long).equity
    assert (network.market().state, network.market().mark) == ("halted", MARK)
    tries = RemoveMargin(USD_TOKEN, 0), CloseAccount(), buy(400_000, 1, market=ETH)
    assert len(codes(network.act(long, *tries, sell(MARK, 100, market=BTC)))) == 4
    assert of(network.must(long, CancelAll(None)), Closed)
    assert of(network.must(long, Withdraw(USD_TOKEN, USD, long.address)), Withdrawn)
    kinds = EntryKind.WITHDRAW, EntryKind.CLOSE
    network.tick(report=[network.chain.add(long.address, USD_TOKEN, 0, kind) for kind in kinds])
    network.tick()
    assert (network.margin(long).equity, network.size(long)) == (equity, 100)
    assert network.recoveries == 1


@pytest.mark.long
def test_other_perpetual_markets_go_on(monkeypatch):
    network = Network()
    one, two = network.trader(1_000 * USD), network.trader(1_000 * USD)
    fail_in_btc(monkeypatch)
    network.set_price(310_000, ETH)
    assert network.paused == ["market BTC-PERP"]
    assert of(network.trade(one, two, 10, 310_000, ETH), Filled)


@pytest.mark.exhaustive
@pytest.mark.parametrize("fail", [fail_in_btc, fail_everywhere])
def test_after_its_pause_a_market_reopens_as_after_a_halt_and_liquidates(monkeypatch, fail):
    network = Network()
    with monkeypatch.context() as patch:
        fail(patch)
        network.tick()
    exchange = network.exchange
    exchange.pauses.end_with_epoch(exchange.height)
    epoch = EpochInput(
        2, [], [], [], list(exchange.inbox.holders), [1] * 4, bytes(32), [], [], 3_600_000
    )
    network.carry_out(BlockInput(exchange.height + 1, exchange.time_ms, (), epoch=epoch))
    results = network.set_price(MARK * 90 // 100)
    assert len(results) > 1
    assert {event.account for event in of(results, Liquidating)} == {network.long.address}


@pytest.mark.long
def test_nobody_is_liquidated_while_nobody_can_add_margin(monkeypatch):
    network = Network()
    traders = [network.trader() for _ in range(6)]
    plant(monkeypatch, Funds, "add")
    network.run(*(network.envelope(one, AddMargin(USD_TOKEN, USD)) for one in traders))
    *of_owners, last = (item.pause for item in network.exchange.pauses.in_force)
    assert [pause.name for pause in of_owners] == ["AddMargin"] * OWNER_PAUSES_MAX
    assert str(last) == "feature perpetuals"


@pytest.mark.long
def test_margin_is_not_traded_away_in_another_market_while_the_index_falls(monkeypatch):
    network = Network()
    owner, friend, other = (network.trader(units * USD) for units in (12_000, 40_000, 100_000))
    network.trade(owner, other, 1_000, MARK)
    network.insured_trade(owner, friend, 60_000, 300_000, ETH)
    fail_in_btc(monkeypatch)
    network.tick()
    network.prices[BTC] = 500_000
    network.tick()
    network.tick()
    assert not of(network.trade(friend, owner, 60_000, 285_000, ETH, taker=owner), Filled)
