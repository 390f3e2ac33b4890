"""An order that follows the volume does not follow its owner."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.types.actions import Lifetime, Participate
from outcry.exchange.types.events import ChildPlaced, Filled
from outcry.exchange.types.genesis import PPM
from tests.exchange.world import Trader, World, buy, sell

SPAN_MS = 60_000


class Following(World):
    """Alice has an order to sell that follows half of the volume; Bob bids for everything."""

    def __init__(self):
        super().__init__()
        self.carol = Trader(3)
        self.chain.add(self.carol.address, 0, 100_000)
        self.chain.add(self.alice.at(1), 0, 100_000)
        self.run(
            self.carol.authorize(), self.alice.authorize(subaccount=1), report=self.chain.entries
        )
        self.run(self.bob.envelope(buy(3, 5_000)))
        self.order = Participate(sell(1, 1_000, lifetime=Lifetime.IOC), PPM // 2, SPAN_MS)
        self.run(self.alice.envelope(self.order))

    def sell(self, lots, *, by=None, subaccount=0):
        """The lots that Alice's order sells when somebody sells so many."""
        envelope = (by or self.carol).envelope(sell(3, lots), subaccount=subaccount)
        told = self.run(envelope).events
        children = {event.child for event in told if isinstance(event, ChildPlaced)}
        fills = [event for event in told if isinstance(event, Filled)]
        return sum(event.size for event in fills if event.taker in children)


def test_it_follows_others():
    assert Following().sell(10) == 5


def test_it_does_not_follow_its_owner_nor_his_other_accounts():
    world = Following()
    assert world.sell(10, by=world.alice) == 0
    assert world.sell(10, by=world.alice, subaccount=1) == 0
    assert world.sell(2) == 1


@given(st.lists(st.tuples(st.integers(0, 2), st.integers(1, 30)), max_size=12))
@pytest.mark.long
def test_it_trades_half_of_what_others_trade(trades):
    world, sold, others = Following(), 0, 0
    people = (world.carol, 0), (world.alice, 0), (world.alice, 1)
    for who, lots in trades:
        trader, subaccount = people[who]
        sold += world.sell(lots, by=trader, subaccount=subaccount)
        others += lots if trader is world.carol else 0
        assert sold == others // 2
