"""A later token of little value buys no privileges."""

import pytest

from outcry.exchange.types.actions import Withdraw
from outcry.features.amm.rules import Amm
from outcry.features.amm.types import terms
from outcry.features.amm.types.actions import FundReward
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.features.listings.types import OpenMarket
from tests.exchange.world import BASE, QUOTE, codes, restored
from tests.features.amm.rules.world import add
from tests.features.tokens.test_rules import ADMIT, LINK, Network


def minted():
    """A network in which Bob has as much of the later token as he likes."""
    world = Network()
    world.admit()
    world.enter(world.bob, LINK, 10**15)
    return world


@pytest.mark.parametrize(("sizes", "urgent"), [(50, 0), (51, 1)])
def test_the_dust_of_a_later_token_follows_from_its_size(sizes, urgent):
    world = minted()
    world.begin()
    world.ask(world.bob, Withdraw(LINK, sizes * ADMIT.size_units, world.bob.address))
    assert (len(world.exchange.withdrawals), world.exchange.withdrawals.urgent) == (1, urgent)


def provide(world, owner, token, *deposits):
    """Open a market for a token, and a position in it for each deposit."""
    first, market = world.exchange.markets[0], len(world.exchange.markets)
    symbol = f"{world.exchange.context.tokens[token].symbol}-USD"
    opening = OpenMarket(symbol, token, QUOTE, 1_000, 1, first.maker_ppm, first.taker_ppm)
    additions = (add(60_000, 60_600, units, 0, market, price=1) for units in deposits)
    assert codes(world.ask(owner, opening, *additions)) == []


def remaining(world):
    """The numbers of the positions after the next block, on which a restarted node agrees."""
    twin = restored(world.exchange)
    assert world.run() == twin.apply(world.blocks[-1])
    return list(world.exchange.context.the(Amm).positions.by_number)


def test_a_minted_token_displaces_no_position_in_tokens_of_the_genesis(monkeypatch):
    monkeypatch.setattr(terms, "POSITIONS_MAX", 2)
    world = minted()
    for token in BASE, QUOTE:
        world.enter(world.alice, token, 10**10)
    world.ask(world.alice, add(-60_000, 60_000, price=500))
    provide(world, world.bob, LINK, 10**13, 10**12, 10**13)
    assert remaining(world) == [1, 2, 4]


def test_later_tokens_share_their_room_equally(monkeypatch):
    monkeypatch.setattr(terms, "POSITIONS_MAX", 4)
    world, other = minted(), LINK + 1
    world.add_tokens([other])
    world.enter(world.alice, other, 10**10)
    provide(world, world.alice, other, 10**6, 10**7, 10**7)
    provide(world, world.bob, LINK, *[10**13] * 4)
    assert remaining(world) == [2, 3, 4, 5]


@pytest.mark.parametrize(("token", "refusals"), [(QUOTE, [DepositTooSmall.code]), (LINK, [])])
def test_a_minted_token_displaces_no_reward_in_another_token(token, refusals):
    world = minted()
    world.enter(world.alice, token, 10**10)
    rewards = [FundReward(0, token, 10**9, 1)] * terms.SPONSORS_MAX
    assert codes(world.ask(world.alice, *rewards)) == []
    assert codes(world.ask(world.bob, FundReward(0, LINK, 10**13, 1))) == refusals
