"""From version 8 on, a later token of little value buys no privileges."""

import pytest

from outcry.exchange.types.actions import Withdraw
from tests.features.tokens.test_rules import ADMIT, LINK, Network


def minted(version):
    """A network in which Bob has as much of the later token as he likes."""
    world = Network(version)
    world.admit()
    world.enter(world.bob, LINK, 10**15)
    return world


@pytest.mark.parametrize(("sizes", "urgent"), [(50, 0), (51, 1)])
def test_the_dust_of_a_later_token_follows_from_its_size(sizes, urgent):
    world = minted(8)
    world.begin()
    world.ask(world.bob, Withdraw(LINK, sizes * ADMIT.size_units, world.bob.address))
    assert (len(world.exchange.withdrawals), world.exchange.withdrawals.urgent) == (1, urgent)
