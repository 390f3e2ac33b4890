"""What a full tree still takes from version 6 on, and that no dust uses its spare leaves up."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.exchange.loans import deals, spare
from outcry.exchange.notes import feature
from outcry.exchange.types.faults import PricesMoved, ProofWrong, TreeFull
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.notes import cover
from outcry.primitives.notes.deeds import NO_PLEDGES, Change
from outcry.primitives.notes.formulas import WORTH_BITS
from tests.exchange.loan_world import COIN, lent
from tests.exchange.perpetual_world import ETH, ETH_TOKEN, USD
from tests.exchange.world import restored


@pytest.fixture
def fill(monkeypatch):
    """Make a world's tree full; each size class then has room for two deals."""

    def fill(world):
        monkeypatch.setattr(feature, "KEPT_LEAVES_MAX", world.notes.log.leaves)
        monkeypatch.setattr(spare, "CLASS_ITEMS_MAX", 2)
        return world

    return fill


def shown(person, ether):
    """The intent to add so much ETH with the amount in public, or to take it out."""
    return person.world.basis().shown_pledge(person.position, ETH_TOKEN, 1, round(ether * COIN))


def lie(person, intent, **changes):
    """The code that refuses an intent with another deed."""
    return person.world.refusal(
        person.action(replace(intent, deed=replace(intent.deed, **changes)))
    )


def test_a_loan_is_rescued_repaid_and_emptied_in_a_full_tree_with_real_proofs(fill):
    world = lent(version=6)
    alice = world.borrower(2_000, ETH=1)
    alice.shield(USD=2_001)
    fill(world).set_price(240_000, ETH)
    world.proves = True
    world.carry(alice.action(shown(alice, 0.1)))
    assert world.weak() == []
    alice.borrow(-2_000)
    world.carry(alice.action(shown(alice, -1.1)))
    assert alice.position.pledges == NO_PLEDGES
    world.count_with_secrets()


def test_a_full_tree_takes_no_hidden_amounts_and_nothing_new(fill):
    world = lent(version=6)
    alice = world.borrower(1_000, ETH=1)
    fill(world)
    hidden = [alice.pledging(ETH_TOKEN, units) for units in (1, COIN // 10, -1_000)]
    new = alice.borrowing(100), alice.opening(), world.people[0].lending(100)
    assert {world.refusal(action) for action in (*hidden, *new)} == {TreeFull.code}


def test_dust_uses_up_only_the_room_of_its_own_size(fill):
    world = lent(version=6)
    lender, alice, spoiler = world.people[0], world.borrower(2_000, ETH=1), world.borrower(5, ETH=1)
    fill(world)
    world.carry(lender.redeeming(1_000))
    world.carry(spoiler.action(shown(spoiler, -0.00001)))
    spoiler.borrow(-3)
    world.exchange = restored(world.exchange)
    dust = lender.redeeming(1_000), lender.redeeming(9 * USD), spoiler.borrowing(-1)
    assert {world.refusal(action) for action in dust} == {TreeFull.code}
    world.carry(alice.action(shown(alice, 0.1)))
    alice.borrow(-110)
    for dollars in 10, 1_000, 1_000, 1_000:
        world.carry(lender.redeeming(dollars * USD))


def test_a_change_moves_no_less_than_it_shows(fill):
    world = lent(version=6)
    alice, bob = world.borrower(2_000, ETH=1), world.borrower(ETH=1)
    fill(world)
    for person, ether in (alice, 0.5), (bob, -0.5):
        intent = shown(person, ether)
        for units in intent.units - intent.units // 100, -intent.units:
            assert world.refusal(person.action(replace(intent, units=units))) == ProofWrong.code


@pytest.mark.parametrize("debt", [0, 1])
def test_a_pledge_without_a_debt_of_its_size_is_no_rescue(fill, debt):
    world = lent(version=6)
    alice, spoiler = world.borrower(2_000, ETH=1), world.borrower(debt, ETH=0.5)
    fill(world)
    assert shown(spoiler, 0.4) is None
    intent = replace(shown(alice, 0.4), position=spoiler.position.place)
    highest = cover.rescue_limit(world.lenders.index)
    assert lie(spoiler, intent, limit=highest) == ProofWrong.code
    assert lie(spoiler, intent, limit=highest + 1) == TreeFull.code
    assert lie(spoiler, intent, prices=(*NO_PLEDGES[1:], intent.units)) == TreeFull.code


def test_a_rescue_is_worth_a_dollar_and_leaves_no_position_weak(fill):
    world = lent(version=6)
    alice = world.borrower(2_000, ETH=1)
    assert fill(world).refusal(alice.action(shown(alice, 0.0003))) == TreeFull.code
    small = shown(alice, 0.01)
    world.set_price(240_000, ETH)
    prices = *world.basis().prices[:-1], small.units
    limit = cover.liquidation_limit(world.lenders.index)
    assert lie(alice, small, prices=prices, limit=limit) == ProofWrong.code


def test_the_same_money_cannot_go_in_and_out(fill):
    world = lent(version=6)
    alice, bob = world.borrower(1_000, ETH=3), world.borrower(1_000, ETH=0.9)
    fill(world).carry(alice.action(shown(alice, -1)))
    assert shown(alice, 1) is None
    world.carry(bob.action(shown(bob, 0.1)))
    intent = replace(shown(alice, -0.05), position=bob.position.place)
    assert lie(bob, intent) == ProofWrong.code
    assert lie(bob, intent, limit=cover.borrowing_limit(world.lenders.index)) == TreeFull.code


def test_version_6_frees_loans_whose_spare_leaves_were_used_up(fill, monkeypatch):
    world = lent()
    alice = world.borrower(2_000, ETH=1)
    assert world.refusal(alice.action(shown(alice, 0.1))) == PricesMoved.code
    monkeypatch.setattr(deals, "SPARE_LEAVES", 6)
    fill(world).carry(alice.pledging(ETH_TOKEN, 1))
    assert world.refusal(alice.borrowing(-1_000)) == TreeFull.code
    world.version = 6
    alice.borrow(-1_000)


AMOUNTS = st.integers(0, AMOUNT_MAX)


@given(st.integers(1, AMOUNT_MAX), *[AMOUNTS] * 4)
def test_a_scaled_claim_holds_only_just_above_its_limit(units, price, limit, held, debt):
    change = Change(0, True, 0, 0, limit, (price, 0, 0, units))
    _, scaled_limit, (scaled_price, *_) = change.claimed()
    surplus = held * price - debt * limit
    if (held * scaled_price - debt * scaled_limit) % ORDER < 1 << WORTH_BITS:
        assert 0 <= surplus < change.surplus_bound * 9 // 8 + 1
    else:
        assert not 0 <= surplus < change.surplus_bound
