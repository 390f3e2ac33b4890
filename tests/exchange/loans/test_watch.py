"""The watch key follows the set, and no position is opened that validators cannot read."""

import os

import pytest
from msgspec.structs import replace

from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.lib.sealing import NOTHING_SEALED, seal
from outcry.features.loans.lib.watcher import Watcher
from outcry.features.loans.rules.watch import VOUCHING_MS_MAX
from outcry.features.loans.types.actions import Enlist, Expose, HandKey, Vouch
from outcry.features.loans.types.errors import NotWatched, NoWatcher
from outcry.features.notes.lib.positions import new_opening
from outcry.features.staking.types.actions import RotateKeys
from outcry.primitives.bn254.field import to_word
from outcry.primitives.notes.entries import Dealing, Exposed, Opened
from outcry.primitives.notes.formulas import position_of
from tests.exchange.loan_world import COIN, LoanWorld, lent
from tests.exchange.perpetual_world import ETH
from tests.exchange.staking.staking_world import node_record, proved
from tests.exchange.world import NETWORK


def secrets(watcher):
    return {position.secret for position in watcher.positions.by_nullifier.values()}


def opening_of(person):
    return new_opening(person.key.viewing, person.world.loans.watch.public, os.urandom(16))


def test_every_validator_reads_what_the_owner_reads_also_after_a_restart():
    world = lent()
    alice = world.borrower(1_200, ETH=1, BTC=0.01)
    alice.pledge(ETH=-0.25)
    world.validators[4].restart()
    for number in range(5):
        assert list(world.watcher(number).positions.by_nullifier.values()) == [alice.position]


def test_a_position_is_opened_once_more_than_two_thirds_can_read_it():
    world = lent()
    alice, world.awake = world.person(ETH=1), world.validators[:3]
    alice.open()
    name = world.entries(Dealing)[-1].deed.name()
    world.must(world.validators[0], Vouch([name, name]))
    assert alice.wallet.positions() == []
    world.awake = world.validators[:4]
    world.settle_watch()
    assert len(alice.wallet.positions()) == 1


@pytest.mark.parametrize("lie", ["box", "pledge"])
def test_nobody_vouches_for_a_position_that_is_unreadable_or_not_empty(lie):
    world = lent()
    alice = world.person(ETH=1)
    opening = replace(opening_of(alice), sealed=seal(to_word(5), world.loans.watch.public))
    if lie == "pledge":
        opening = replace(opening, leaf=to_word(position_of((0, COIN, 0, 0), 0, 5, 0)))
    world.carry(alice.opening(opening))
    world.settle_watch()
    assert world.entries(Opened) == []
    assert [one.keeper.unreadable for one in world.validators] == [1] * 5
    world.tick(ms=VOUCHING_MS_MAX + 1)
    assert world.loans.watch.applicants == {}


def test_a_wallet_takes_neither_a_copy_of_its_position_nor_one_that_a_node_has_read():
    world = lent()
    alice, thief = world.borrower(ETH=1), world.person(ETH=1)
    (first,) = world.entries(Opened)
    sent_to_a_false_key = new_opening(alice.key.viewing, b"\x09" * 32, bytes(16))
    assert world.refusal(alice.opening(sent_to_a_false_key)) == NotWatched.code
    world.carry(thief.opening(first.opening))
    world.settle_watch()
    assert (len(world.entries(Opened)), len(alice.wallet.positions())) == (2, 1)


@pytest.mark.long
def test_who_joins_reads_older_positions_and_who_has_left_no_new_ones():
    world = LoanWorld()
    world.begin_epoch(0, 1, 2, 3)
    world.person(USD=2_000).lend(1_000)
    first = world.borrower(ETH=1)
    world.begin_epoch(1, 2, 3)
    assert world.loans.watch.public is None
    assert world.refusal(first.opening(world.entries(Opened)[0].opening)) == NotWatched.code
    world.settle_watch()
    second = world.borrower(ETH=1)
    key = world.loans.watch.public
    world.begin_epoch(1, 2, 3, 4)
    world.settle_watch()
    assert world.loans.watch.public == key
    assert secrets(world.watcher(4)) == {first.position.secret, second.position.secret}
    left = world.validators[0]
    left.watcher.read(world.notes.entries)
    assert secrets(left.watcher) == {first.position.secret}


def test_the_key_survives_if_all_validators_are_replaced_at_once():
    world = LoanWorld()
    world.begin_epoch(0, 1)
    world.person(USD=2_000).lend(1_000)
    alice = world.borrower(ETH=1)
    world.begin_epoch(2, 3, 4)
    world.settle_watch()
    assert secrets(world.watcher(2)) == {alice.position.secret}
    assert world.loans.watch.public is not None


def test_a_validator_that_a_dealer_has_left_out_gets_the_key_from_the_others():
    world = LoanWorld()
    cheat, victim = world.validators[0], world.validators[4]
    for one in world.validators:
        world.must(one, *one.keeper.duties(world.loans.watch)[:1])
    (dealt,) = cheat.keeper.duties(world.loans.watch)
    boxes = [(who, NOTHING_SEALED if who == victim.address else box) for who, box in dealt.boxes]
    world.must(cheat, replace(dealt, boxes=boxes))
    name = world.loans.watch.proposed[cheat.address].name
    for one in world.validators[:4]:
        world.must(one, Vouch([name]))
    assert not victim.keeper.holds_key(world.loans.watch)
    world.settle_watch()
    assert victim.address in world.loans.watch.key.holders


def test_nobody_vouches_for_a_key_that_does_not_open_the_one_before():
    world = lent()
    world.begin_epoch(0, 1, 2, 3)
    cheat = world.validators[0]
    (dealt,) = cheat.keeper.duties(world.loans.watch)
    world.must(cheat, replace(dealt, older=NOTHING_SEALED))
    world.awake = world.validators[1:]
    world.settle_watch()
    assert world.loans.watch.public not in (None, dealt.public)


def test_late_vouchers_adopt_no_key_that_was_to_follow_another():
    world = lent()
    world.borrower(1_000, ETH=1)
    watch, (cheat, *honest) = world.loans.watch, world.validators[:3]
    world.begin_epoch(0, 1, 2, 3)
    world.must(cheat, *cheat.keeper.duties(watch))
    between = watch.proposed[cheat.address].name
    for one in honest:
        world.must(one, Vouch([between]))
    world.must(honest[0], dealt := honest[0].keeper.duties(watch)[0])
    late = Vouch([watch.proposed[honest[0].address].name])
    world.begin_epoch(0, 1, 2)
    world.must(cheat, Vouch([between]), dealt, late)
    for one in honest:
        world.must(one, late)
    world.awake = world.validators[:3]
    world.settle_watch()
    honest[0].restart()
    assert len(secrets(world.watcher(1))) == 1


def test_a_rotated_key_speaks_from_the_next_set_on():
    world = lent()
    operator, account = world.validators[0], world.trader(leverage=0).address
    world.run(operator.authorize(SCOPE_ALL), time_ms=world.exchange.time_ms)
    world.must(operator, RotateKeys(proved(1, operator, replace(node_record(1), evm=account))))
    assert account not in world.loans.watch.members()
    world.begin_epoch(0, 1, 2, 3, 4)
    assert account in world.loans.watch.members()


def test_a_mailbox_that_nobody_can_hold_stops_nobody():
    world = LoanWorld()
    world.must(world.validators[0], Enlist(bytes(32)))
    world.awake = world.validators[1:]
    world.person(USD=2_000).lend(1_000)
    assert world.loans.watch.public is not None


def test_only_validators_speak_in_the_watch():
    world = lent()
    word, key = bytes(32), world.loans.watch.key
    handed = HandKey(word, NOTHING_SEALED, []), HandKey(key.public, key.older, [])
    for action in Enlist(word), Vouch([word]), Expose([word]), *handed:
        assert world.refusal(action) == NoWatcher.code


@pytest.mark.long
def test_anybody_liquidates_a_position_that_is_exposed_and_its_owner_learns_of_it():
    world = lent()
    alice, _ = world.borrower(2_000, ETH=1), world.borrower(2_000, ETH=1)
    world.set_price(240_000, ETH)
    secret = to_word(alice.position.secret)
    world.must(world.validators[0], Expose([secret, secret, to_word(5), b"\xff" * 32]))
    assert [one.secret for one in world.entries(Exposed)] == [secret]
    assert alice.wallet.positions()[0].is_exposed
    watcher = Watcher.of_exposed(world.notes.entries)
    weak = watcher.with_paths(watcher.positions.weak(world.quote()))
    world.carry(world.proved(propose(weak, world.quote(), NETWORK, world.carrier.address)))
    assert (alice.position.debt, len(world.weak())) == (0, 1)
