"""Liquidation rounds, and all that a finder might try."""

from dataclasses import replace as with_

import pytest
from msgspec.structs import replace

from outcry.exchange.types.actions import Action
from outcry.features.loans.rules.quotes import QUOTE_AGE_MS_MAX
from outcry.features.loans.types.actions import ROUND_ITEMS_MAX, Liquidate, Taking
from outcry.features.loans.types.errors import PricesMoved, RoundMalformed
from outcry.features.notes.lib.records import Kind
from outcry.features.notes.types.errors import (
    NotAScalar,
    NoteSpent,
    PoolBusy,
    ProofWrong,
    RootUnknown,
)
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, from_word, to_word
from outcry.primitives.notes.entries import ENTRY_BYTES_MAX, Round
from outcry.primitives.notes.operations import Quote
from outcry.primitives.sealing.sealed import PLAIN_BYTES_MAX
from tests.exchange.loan_world import BOND, COIN, lent
from tests.exchange.loans import attacks
from tests.exchange.perpetual_world import BTC, ETH, USD
from tests.exchange.world import NETWORK, codes


def crashed(**changes):
    """Two positions are weak, and the third one is not."""
    world = lent(**changes)
    for debt in 2_000, 2_000, 500:
        world.borrower(debt, ETH=1)
    world.set_price(240_000, ETH)
    return world


def healthy(world):
    watcher = world.watcher()
    known = watcher.positions.by_nullifier
    return watcher.with_paths(set(known) - set(watcher.positions.weak(world.quote())))[0]


@pytest.mark.long
def test_a_round_takes_the_debt_and_five_percent_and_shows_only_sums():
    world = crashed(proves=True)
    world.liquidate()
    (held,) = world.entries(Round)
    assert (len(held.positions), held.debt, held.health_percent) == (2, 4_000 * USD, 96)
    assert held.taken[1] == pytest.approx(2 * 0.875 * COIN, abs=4)
    assert [one.position.debt for one in world.people[1:]] == [0, 0, 500 * USD]
    (moved,) = (one for one in world.people[1].wallet.history if one.kind is Kind.LIQUIDATED)
    assert (moved.units, moved.shares) == (held.taken[1] // 2, 2_000 * USD)
    world.count_with_secrets()


@pytest.mark.long
def test_each_pledge_loses_the_same_part_and_a_hopeless_position_all():
    world = lent()
    alice, bob = world.borrower(4_000, ETH=1, BTC=0.05), world.borrower(2_000, ETH=1)
    world.set_price(150_000, ETH)
    world.liquidate()
    btc, eth, *_ = alice.position.pledges
    assert btc / (0.05 * COIN) == pytest.approx(eth / COIN, rel=1e-5)
    assert eth / COIN == pytest.approx(1 - 4_200 / 4_500)
    assert bob.position.pledges == (0, 0, 0, 0)


def assert_refused(*tried):
    """Each of these attacks is refused, and an honest round is held after them."""
    world = crashed()
    finder = world.validators[0]
    scene = attacks.Scene(
        world.weak(), healthy(world), world.quote(), NETWORK, finder.address, world.proof
    )
    for attack in tried:
        action, fault = attack(scene)
        before = world.balance(finder, 0)[0]
        assert world.refusal(action, finder) == fault.code, attack.__name__
        lost = before - world.balance(finder, 0)[0]
        assert lost == (BOND if fault is ProofWrong else 0), attack.__name__
    world.liquidate()


@pytest.mark.long
def test_every_attack_is_refused():
    assert_refused(*attacks.ALL)


def test_the_rest_of_a_position_goes_on():
    world = crashed()
    world.liquidate()
    alice = world.people[1]
    alice.borrow(200)
    world.set_price(150_000, ETH)
    assert [one.secret for one in world.weak()] == [alice.position.secret]
    world.liquidate()
    world.count_with_secrets()


@pytest.mark.long
def test_the_first_in_the_sequence_has_a_position_and_the_other_repeats_the_rest():
    world = crashed()
    first, second = world.validators[:2]
    one, both = (
        world.proved(world.proposal(world.weak()[:1])),
        world.proved(world.proposal(number=1)),
    )
    result = world.run(world.envelope(first, one), world.envelope(second, both))
    assert codes(result) == [NoteSpent.code]
    world.liquidate(1)
    assert [held.finder for held in world.entries(Round)] == [first.address, second.address]


@pytest.mark.long
def test_an_owner_who_is_first_saves_the_position():
    world = crashed()
    late = world.proved(world.proposal())
    world.people[1].borrow(-500)
    assert world.refusal(late, world.validators[0]) == NoteSpent.code


@pytest.mark.long
def test_a_quote_serves_for_ten_seconds_after_it_has_held_last():
    world = crashed()
    early, late = (world.proved(world.proposal([one])) for one in world.weak())
    world.prices[ETH] = 241_000
    for _ in range(QUOTE_AGE_MS_MAX // 1_000):
        world.tick()
    world.must(world.validators[0], early)
    world.tick()
    assert world.refusal(late, world.validators[0]) == PricesMoved.code


def test_no_round_is_held_at_a_price_that_the_guard_has_not_believed():
    world = lent()
    world.borrower(2_000, ETH=1)
    world.prices[ETH] = 150_000
    world.tick()
    ceiling = world.loans.terms.assets[1].price(2 * 300_000)
    assert (world.market(ETH).state, world.loans.quotes.now.prices[1]) == ("halted", ceiling)
    assert world.weak() == []


def test_a_pledge_whose_market_has_ended_is_worth_nothing_and_stops_no_round():
    world = lent()
    world.borrower(2_000, BTC=0.05)
    world.prices[BTC] = 900
    while world.market(BTC).state != "ended":
        world.tick()
    world.liquidate()
    assert world.lenders.owed == 0


@pytest.mark.long
def test_a_forger_takes_no_more_than_weak_positions_could_hold():
    world = crashed()
    position = world.weak()[0]
    lies = {"pledges": (0, COIN, 7, 0)}, {"debt": 10**6 * USD}
    for forged in (with_(position, **lie) for lie in lies):
        action = replace(
            world.proved(world.proposal([forged]), forged=True), root=world.notes.log.root
        )
        assert world.refusal(action, world.validators[0]) == RoundMalformed.code


@pytest.mark.long
def test_a_round_names_a_known_tree_in_the_only_spelling():
    world = crashed()
    action, finder = world.proved(world.proposal()), world.validators[0]
    assert world.refusal(replace(action, root=to_word(1)), finder) == RootUnknown.code
    first, second = action.takings
    again = replace(first, nullifier=to_word(from_word(first.nullifier) + ORDER))
    assert world.refusal(replace(action, takings=[again, second]), finder) == NotAScalar.code


@pytest.mark.long
def test_a_flood_of_payments_keeps_no_validator_from_liquidating():
    world = crashed()
    stranger = world.proved(world.proposal())
    world.notes.verifier.rate.used_ms = world.exchange.time_ms
    assert world.refusal(stranger) == PoolBusy.code
    world.liquidate()


def test_the_largest_round_fits_a_sealed_envelope_and_an_entry():
    word, large = b"\xff" * 32, (2**63 - 1,) * 4
    quote, takings = Quote(large, large[0]), [Taking(word, word, word, word * 4)] * ROUND_ITEMS_MAX
    actions: list[Action] = [Liquidate(word, quote, takings, large, large[0], word, 99)]
    assert len(codec.encode(actions)) <= PLAIN_BYTES_MAX
    positions = [(word, word)] * ROUND_ITEMS_MAX
    entry = Round(large[0], word[:20], quote, positions, [15] * 4, large, large[0], 99)
    assert len(codec.encode(entry)) <= ENTRY_BYTES_MAX
