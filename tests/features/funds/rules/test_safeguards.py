"""The rules that keep funds and their queues from being abused."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.block import Price, Reported
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.pauses import ActionPaused, Pause
from outcry.features.funds.types import terms
from outcry.features.funds.types.actions import Allocate, AppointTreasury, CancelTicket
from outcry.features.funds.types.errors import FundUnavailable, TicketRefused
from outcry.features.pricing.rules import Pricing
from outcry.primitives.liquidity.lots import FINE
from tests.exchange.world import BASE, QUOTE, codes
from tests.features.funds.rules.world import FUND, SHARES, FundWorld


class OracleWorld(FundWorld):
    """A world whose base token is ETH, for which validators can report an index."""

    def make_exchange(self, **changes):
        self._founded["tokens"][0] = Token("ETH", 6, 100)
        return super().make_exchange(**changes)

    def report_index(self, cents):
        market = [one.symbol for one in self.exchange.markets].index("ETH-PERP")
        height, time_ms = self.exchange.height + 1, self.exchange.time_ms + 1_000
        prices = (Reported(place, time_ms, [Price(market, cents, 0, 3)]) for place in range(4))
        self.carry_out(BlockInput(height, time_ms, (), prices=tuple(prices)))


def pause_redemptions(world):
    """Pause them for everybody, until the next epoch."""
    height, pause = world.exchange.height + 1, Pause("action", "RedeemShares")
    world.carry_out(BlockInput(height, world.exchange.time_ms, (), pauses=(pause,)))
    world.exchange.pauses.end_with_epoch(height)


@pytest.mark.parametrize(("index_cents", "is_reinvested"), [(50, False), (100, True)])
def test_a_fund_does_not_reinvest_at_a_mean_that_the_oracle_contradicts(index_cents, is_reinvested):
    world = OracleWorld()
    world.buy()
    world.trade(10_000)
    world.trade(-10_000)
    world.wait(DAY_MS)
    world.report_index(index_cents)
    world.begin(after_ms=1_000)
    assert (world.fund.position.liquidity > SHARES * FINE) == is_reinvested


def test_no_shares_are_sold_while_redemptions_are_paused():
    world = OracleWorld()
    pause_redemptions(world)
    assert codes(world.ask(world.bob, world.purchase())) == [FundUnavailable.code]
    assert codes(world.ask(world.bob, world.ticket())) == [FundUnavailable.code]


def test_a_batch_waits_until_shares_can_be_redeemed_again():
    world = FundWorld()
    world.join(world.providers(10))
    pause_redemptions(world)
    world.batch()
    assert world.fund.shares == 0
    world.begin(after_ms=1_000)
    world.batch()
    assert world.fund.shares == 10 * SHARES


def test_a_ticket_that_is_cancelled_at_once_removes_no_other(monkeypatch):
    monkeypatch.setattr(terms, "TICKETS_MAX", 1)
    world = OracleWorld()
    world.join([world.alice])
    world.do(world.bob, world.ticket(shares=2 * SHARES), CancelTicket(2))
    assert list(world.tickets) == [1]


def test_each_queue_of_a_full_network_has_room_for_one_batch(monkeypatch):
    monkeypatch.setattr(terms, "TICKETS_MAX", 1)
    monkeypatch.setattr(terms, "BATCH_TICKETS_MAX", 10)
    world = FundWorld()
    world.join([world.bob], shares=2 * SHARES)
    world.join(world.providers(10))
    world.refuses(world.alice, world.ticket(), TicketRefused)
    world.batch()
    assert world.fund.shares == 10 * SHARES
    world.join([world.alice])


@pytest.mark.parametrize("pause", [Pause("feature", "treasury"), Pause("action", "Allocate")])
def test_an_allocation_can_be_ended_but_not_changed_in_a_pause(pause):
    world = OracleWorld()
    world.vote(AppointTreasury(world.bob.address))
    world.do(world.bob, Allocate(FUND, SHARES, 0, 500))
    now = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*now, (), pauses=(pause,)))
    changes = Allocate(FUND, SHARES, 0, 1), Allocate(FUND, SHARES, 1, 0)
    assert codes(world.ask(world.bob, *changes)) == [ActionPaused.code] * 2
    world.ask(world.bob, Allocate(FUND, SHARES, 0, 0))
    assert world.balance(world.bob, QUOTE)[1] == 0


def test_ten_accounts_collect_less_than_six_millionths_of_their_purchase_as_interest():
    world, allocated = OracleWorld(), 10**9
    accounts = world.providers(10)
    base, quote = world.fund.assets().cost(SHARES)
    worth = 10 * (world.exchange.context.the(Pricing).value(BASE, base) + quote)
    world.vote(AppointTreasury(world.bob.address))
    world.do(world.bob, Allocate(FUND, SHARES, 0, allocated))
    world.join(accounts[:9])
    world.wait(terms.TICKET_MS - 10_000)
    assert world.balance(world.bob, QUOTE)[1] == allocated  # nothing is paid without a purchase
    world.join(accounts[9:])
    world.batch()
    assert 0 < allocated - world.balance(world.bob, QUOTE)[1] < 6 * worth // 10**6
