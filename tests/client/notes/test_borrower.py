"""What a purse plans from a node's answer about a real exchange, whose blocks the test makes."""

from types import SimpleNamespace

import pytest

from outcry.features.loans.client import borrower
from outcry.features.loans.client.viewer import round_quote_in
from outcry.features.loans.service.routes import read_loans
from outcry.features.notes.client.faults import NotCovered
from outcry.features.notes.client.goals import PlanningState
from tests.exchange.loan_world import FEE, lent
from tests.exchange.perpetual_world import BTC, USD


async def told(world):
    return await read_loans(SimpleNamespace(node=world))


class ShieldedWallet(borrower.Borrower):
    """It takes one step for a person of the world, and gives its deed."""

    def __init__(self, person):
        self.person, genesis = person, SimpleNamespace(exchange=person.world.exchange.genesis)
        self._viewer = SimpleNamespace(genesis=genesis, loans=None)

    async def _number(self, _number):
        return 1

    async def _by_signed_lenders(self, size):
        return size

    async def _pursue(self, pursuit):
        world = self.person.world
        sight = PlanningState(self.person.wallet, await told(world), FEE, [])
        intent = pursuit.step(sight, pursuit.size(sight)).step.transfer
        world.carry(self.person.action(intent))
        return intent.deed


async def test_a_purse_borrows_against_the_pledge_that_has_a_price():
    world = lent()
    purse = ShieldedWallet(world.borrower(ETH=1, BTC=1))
    world.lose_price(BTC)
    with pytest.raises(NotCovered, match="no good price now; borrow at most 2080 USD"):
        await purse.borrow("5000")
    assert (await purse.borrow("2000")).debt == 2_000 * USD
    world.tick()
    assert round_quote_in(await told(world)) == (world.loans.quotes.now, [0])
