"""A fee never exceeds its rate, however coarse a token is."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.types.actions import Accept, Offer
from outcry.exchange.types.events import Filled, OfferTaken
from outcry.exchange.types.genesis import PPM, Market, MarketRules, Token, least_lot_units
from outcry.features.listings.types import MarketRefused, OpenMarket, check_terms
from tests.exchange.world import BASE, QUOTE, World, buy, make_genesis, sell

TICKETS = [Token("TICKET", 0), Token("USD", 6)]
FOR_TICKETS = Market("TICKET-USD", BASE, QUOTE, 1, 10_000, 1_000, 2_000)

sizes = st.lists(st.integers(1, 700), min_size=1, max_size=6)


class Rounded(World):
    """Alice sells tickets, and Bob buys them."""

    def __init__(self, market=FOR_TICKETS):
        super().__init__(tokens=TICKETS, markets=[market])


def fills(*results):
    return [event for result in results for event in result.events if isinstance(event, Filled)]


def test_one_ticket_is_a_ticket():
    world = Rounded()
    world.run(world.alice.envelope(sell(1, 1)), world.bob.envelope(buy(1, 1)))
    assert world.balance(world.bob, BASE) == (1_000_001, 0)


@given(st.integers(1, 100_000), st.integers(1, 100_000), sizes, sizes, st.booleans())
def test_an_order_pays_its_rate_less_a_part_of_one_unit(maker, taker, sold, bought, at_auction):
    rules = MarketRules(auction_ms=1_000 if at_auction else 0)
    world = Rounded(Market("TICKET-USD", BASE, QUOTE, 1, 3, maker, taker, rules))
    got, fees, rates = Counter(), Counter(), {}
    first = world.run(*(world.alice.envelope(sell(7, size)) for size in sold))
    second = world.run(*(world.bob.envelope(buy(7, size)) for size in bought))
    for fill in fills(first, second, world.run(time_ms=2_000)):
        sides = (fill.maker, fill.maker_fee, maker), (fill.taker, fill.taker_fee, taker)
        for order, fee, rate in sides:
            is_sale = order <= len(sold)
            got[order] += fill.size * 7 * 3 if is_sale else fill.size
            fees[order] += fee
            rates[order] = maker if at_auction else rate
    assert sum(got.values())
    for order, units in got.items():
        assert fees[order] == units * rates[order] // PPM


@given(sizes)
def test_a_private_offer_pays_its_rate_less_a_part_of_one_unit(taken):
    world = Rounded(Market("TICKET-USD", BASE, QUOTE, 1, 70, 1_000, 2_000))
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(Offer(sell(3, sum(taken)), bob.address, 0)))
    told = world.run(bob.envelope(*(Accept(0, 1, size) for size in taken)), time_ms=100).events
    trades = [event for event in told if isinstance(event, OfferTaken)]
    assert [trade.taker_fee for trade in trades] == [size * 2_000 // PPM for size in taken]
    assert sum(trade.fee for trade in trades) == sum(taken) * 3 * 70 * 1_000 // PPM


@given(st.integers(1, 100_000), st.integers(1, 100_000), sizes)
def test_splitting_an_order_saves_less_than_half_of_its_fee_in_a_new_market(maker, taker, parts):
    lot = least_lot_units(maker, taker)
    for rate in maker, taker:
        whole = sum(parts) * lot * rate // PPM
        assert whole < 2 * sum(part * lot * rate // PPM for part in parts)


def test_markets_without_fees_may_have_any_lot():
    assert least_lot_units(0, 0) == 1


@pytest.mark.parametrize(("fees", "lot"), [((1_000, 2_000), 1_000), ((0, 2_000), 500)])
def test_the_fee_on_the_smallest_lot_is_a_whole_unit(fees, lot):
    assert least_lot_units(*fees) == lot
    assert min(lot * fee // PPM for fee in fees if fee) == 1


def test_a_market_for_tickets_is_opened_with_lots_on_which_a_fee_is_a_ticket():
    genesis = make_genesis(tokens=TICKETS, markets=[FOR_TICKETS])
    asked = OpenMarket("TICKET-USD2", BASE, QUOTE, 1_000, 10_000_000, 1_000, 2_000)
    check_terms(asked, genesis)
    for lot, says in (999, "take a size step of 1000 or more"), (1_001, "more than a whole TICKET"):
        with pytest.raises(MarketRefused, match=says):
            check_terms(replace(asked, lot_units=lot), genesis)
