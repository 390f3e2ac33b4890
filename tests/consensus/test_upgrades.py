"""Which version of the protocol is in force follows from committed blocks, and nothing else."""

from itertools import pairwise
from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus.announcement import (
    ANNOUNCEMENT_BYTES_MAX,
    VERSIONS_ITEMS_MAX,
    Announcement,
    Start,
    decode_announcement,
    is_announcement,
)
from outcry.consensus.committee import Committee, Validator
from outcry.consensus.upgrades import UPGRADES, Upgrades, first_record, first_unknown, notice_epochs
from outcry.primitives import codec, sections
from outcry.primitives.fix_mark import marked_as_fix
from outcry.primitives.validator_set import Member, ValidatorSet

NETWORK = bytes(32)
TWO, THREE, FOUR, OTHER = (bytes([number]) * 32 for number in range(2, 6))
DAY_MS = 86_400_000


def committee(*powers, operators=None):
    """Fixed validators of these powers; with `operators` a set that can change."""
    if operators is None:
        keys = [bytes([place + 1]) * 32 for place in range(len(powers))]
        return Committee(NETWORK, 1, [Validator(*one) for one in zip(keys, powers, strict=True)])
    members = [
        Member(bytes([name]) * 20, place, bytes([name]) * 32, power, 0, b"")
        for place, (name, power) in enumerate(zip(operators, powers, strict=True))
    ]
    return Committee.of(NETWORK, ValidatorSet(1, members))


def block(epoch, said=None):
    """A block in which places say what they know, and what is certain for them."""
    links = [
        SimpleNamespace(author=place, answer=codec.encode(Announcement(list(rules), [])))
        for place, rules in (said or {}).items()
    ]
    return SimpleNamespace(epoch=epoch, links=links)


def all_say(places, *rules):
    return dict.fromkeys(places, rules)


def began(*powers, notice=1):
    return Upgrades(first_record(committee(*powers), notice))


def test_a_version_starts_after_the_notice_once_four_fifths_have_announced_it():
    upgrades = began(1, 1, 1, 1, 1, notice=3)
    said = all_say(range(4), TWO)
    assert [upgrades.see(block(1, said)), upgrades.see(block(2))] == [1, 1]
    assert upgrades.starts == (Start(TWO, 5),)
    assert [upgrades.see(block(epoch)) for epoch in range(3, 7)] == [1, 1, 2, 2]


def test_a_fix_has_one_epoch_of_notice_once_four_fifths_have_announced_it():
    upgrades, fix = began(1, 1, 1, 1, 1, notice=24), marked_as_fix(TWO)
    assert upgrades.see(block(1, all_say(range(3), fix))) == 1
    assert upgrades.see(block(2, all_say(range(4), fix))) == 1
    assert upgrades.see(block(3, all_say(range(4), fix))) == 1
    assert first_unknown(upgrades.starts, []) == (2, 4)
    assert upgrades.see(block(4)) == 2
    assert len(upgrades.unaware) == 1


def test_a_fix_does_not_shorten_the_notice_of_the_versions_around_it():
    upgrades, fix = began(1, 1, 1, notice=24), marked_as_fix(THREE)
    upgrades.see(block(1, all_say(range(3), TWO, fix, FOUR)))
    upgrades.see(block(2))
    assert upgrades.starts == (Start(TWO, 26), Start(fix, 27), Start(FOUR, 28))


def test_less_than_four_fifths_are_not_enough():
    upgrades = began(80, 80, 80, 79, 81)
    upgrades.see(block(1, all_say(range(4), TWO)))
    upgrades.see(block(2))
    assert upgrades.starts == ()


def test_what_members_announced_in_different_epochs_does_not_add_up():
    upgrades = began(1, 1, 1, 1, 1)
    upgrades.see(block(1, all_say((0, 1), TWO)))
    upgrades.see(block(2, all_say((2, 3, 4), TWO)))
    upgrades.see(block(3))
    assert upgrades.starts == ()


def test_nothing_takes_back_what_is_certain():
    upgrades = began(1, 1, 1, 1, 1, notice=2)
    upgrades.see(block(1, all_say(range(5), TWO)))
    upgrades.see(block(2, all_say(range(5), OTHER)))
    upgrades.see(block(3, all_say(range(5))))
    assert upgrades.see(block(4)) == 2
    assert upgrades.starts == (Start(TWO, 4),)


def test_the_newest_announcement_of_an_epoch_counts():
    upgrades = began(1)
    upgrades.see(block(1, {0: [TWO]}))
    upgrades.see(block(1, {0: []}))
    upgrades.see(block(2))
    assert upgrades.starts == ()


def test_other_rules_under_the_same_number_do_not_count():
    upgrades = began(1, 1, 1, 1, 1)
    upgrades.see(block(1, {0: [TWO], 1: [TWO], 2: [TWO], 3: [OTHER], 4: [OTHER]}))
    upgrades.see(block(2))
    assert upgrades.starts == ()


def test_who_knows_a_higher_version_has_announced_those_below():
    upgrades = began(1, 1, 1, 1, 1)
    upgrades.see(block(1, {0: [TWO], 1: [TWO, THREE], 2: [TWO, THREE, FOUR], 3: [TWO, FOUR]}))
    upgrades.see(block(2))
    assert upgrades.starts == (Start(TWO, 3),)


def test_versions_that_are_certain_together_start_one_an_epoch():
    upgrades = began(1)
    upgrades.see(block(1, {0: [TWO, THREE, FOUR]}))
    upgrades.see(block(2))
    assert [upgrades.see(block(epoch)) for epoch in (3, 4, 5, 6)] == [2, 3, 4, 4]


def test_who_means_other_rules_by_an_earlier_version_does_not_count_for_a_later_one():
    upgrades = began(1, 1, 1, 1, 1)
    upgrades.see(block(1, all_say(range(5), TWO)))
    upgrades.see(block(2, all_say(range(5), OTHER, THREE)))
    upgrades.see(block(3))
    assert upgrades.starts == (Start(TWO, 3),)


def test_powers_are_those_of_the_epoch_in_which_it_was_announced():
    first = committee(4, 1, operators=[1, 2])
    second = committee(1, 4, operators=[1, 2])
    upgrades = Upgrades(first_record(first, 1))
    upgrades.see(block(1, {0: [TWO]}), first)
    upgrades.see(block(2, {0: [TWO, THREE]}), second)
    upgrades.see(block(3), second)
    assert upgrades.starts == (Start(TWO, 3),)


def test_what_comes_is_told_before_it_is_certain_and_after():
    upgrades = began(2, 1, 1, 1, notice=2)
    assert upgrades.following is None
    upgrades.see(block(1, {0: [TWO], 1: [OTHER]}))
    following = upgrades.following
    assert (following.version, following.rules, following.epoch) == (2, TWO, 0)
    assert (following.power, following.total) == (2, 5)
    upgrades.see(block(1, {1: [TWO], 2: [TWO, THREE]}))
    upgrades.see(block(2))
    following = upgrades.following
    assert (following.version, following.epoch, following.power) == (2, 4, 4)


@pytest.mark.parametrize(
    ("epoch_ms", "chain", "epochs"),
    [(DAY_MS, 1, 1), (60_000, 1, 1_440), (7 * DAY_MS, 1, 1), (DAY_MS - 1, 1, 2), (60_000, 1337, 1)],
)
def test_the_notice_is_a_day_but_on_development_chains(epoch_ms, chain, epochs):
    assert notice_epochs(epoch_ms, chain) == epochs


# ---- who is excused ------------------------------------------------------------------------------


def test_nobody_is_unaware_of_version_1():
    upgrades = began(1, 1, 1, 1, 1)
    upgrades.see(block(1))
    assert upgrades.unaware == frozenset()


def test_who_has_not_announced_the_version_in_force_is_unaware_until_it_does():
    first = committee(*[1] * 5, operators=range(1, 6))
    upgrades = Upgrades(first_record(first, 1))
    for epoch in (1, 2, 3, 4):
        upgrades.see(block(epoch, all_say(range(4), TWO)), first)
    assert upgrades.unaware == {bytes([5]) * 20}
    upgrades.see(block(4, {4: [TWO]}), first)
    assert upgrades.unaware == frozenset()
    upgrades.see(block(5), first)
    upgrades.see(block(6), first)
    assert upgrades.unaware == frozenset()


def test_who_comes_to_a_network_of_a_later_version_is_to_know_it():
    first = committee(*[1] * 5, operators=range(1, 6))
    upgrades = Upgrades(first_record(first, 1))
    for epoch in (1, 2, 3):
        upgrades.see(block(epoch, all_say(range(5), TWO)), first)
    upgrades.see(block(4), committee(*[1] * 6, operators=range(1, 7)))
    assert upgrades.unaware == frozenset()


def test_a_start_that_validators_only_claim_does_not_count():
    upgrades = began(1, 1, 1, 1, 1)
    starts = [Start(TWO, 2)]
    answer = codec.encode(Announcement([], starts))
    links = [SimpleNamespace(author=place, answer=answer) for place in range(5)]
    upgrades.see(SimpleNamespace(epoch=1, links=links))
    assert upgrades.see(block(2)) == 1


# ---- what a program makes of it ------------------------------------------------------------------


def test_a_program_finds_the_first_version_that_it_does_not_know():
    starts = [Start(TWO, 3), Start(THREE, 9)]
    assert first_unknown(starts, [TWO, THREE, FOUR]) is None
    assert first_unknown(starts, [TWO]) == (3, 9)
    assert first_unknown(starts, [OTHER, THREE]) == (2, 3)


def test_a_program_that_knows_version_1_has_nothing_to_say():
    assert began(1).announcement([]) == b""


def test_the_longest_announcement_fits_into_a_link():
    starts = [Start(TWO, codec.AMOUNT_MAX)] * VERSIONS_ITEMS_MAX
    wire = codec.encode(Announcement([TWO] * VERSIONS_ITEMS_MAX, starts))
    assert len(wire) <= ANNOUNCEMENT_BYTES_MAX
    assert decode_announcement(wire) is not None


@given(st.binary(max_size=200), st.booleans())
def test_nonsense_is_no_announcement(noise, with_head):
    wire = codec.encode(Announcement([TWO], []))[:20] + noise if with_head else noise
    found = decode_announcement(wire)
    assert found is None or codec.encode(found) == wire
    assert found is None or is_announcement(wire)


# ---- invariants ---------------------------------------------------------------------------------

RULES = st.lists(st.sampled_from([TWO, THREE, OTHER]), max_size=3)
SAID = st.dictionaries(st.integers(0, 5), RULES, max_size=5)
CHAINS = st.lists(st.tuples(st.booleans(), SAID), min_size=1, max_size=25)
POWERS = st.lists(st.integers(1, 9), min_size=5, max_size=5)


@given(CHAINS, POWERS, st.integers(1, 3), st.sets(st.integers(0, 24)))
def test_restarts_change_nothing(chain, powers, notice, restarts):
    first = second = began(*powers, notice=notice)
    second = Upgrades(first.record())
    epoch, versions = 1, [1]
    for number, (begins, said) in enumerate(chain):
        epoch += begins
        following = block(epoch, said)
        if number in restarts:
            data = sections.write([UPGRADES.pack(second.record())])
            second = Upgrades(UPGRADES.unpack(sections.read(data)))
        assert first.see(following) == second.see(following)
        assert first.record() == second.record()
        assert first.unaware == second.unaware
        versions.append(first.version)
    assert all(after - before in (0, 1) for before, after in pairwise(versions))


@given(CHAINS, POWERS, st.integers(1, 3))
def test_what_was_certain_stays_so_and_was_told_before_it_started(chain, powers, notice):
    upgrades, epoch = began(*powers, notice=notice), 1
    for begins, said in chain:
        epoch += begins
        before = upgrades.starts
        upgrades.see(block(epoch, said))
        assert upgrades.starts[: len(before)] == before
        assert all(start.epoch >= epoch + notice for start in upgrades.starts[len(before) :])


def test_the_record_of_the_predecessor_is_converted():
    upgrades = began(1, 1, 1)
    upgrades.see(block(1, all_say(range(3), TWO)))
    upgrades.see(block(2, all_say(range(2), TWO, THREE)))
    record = upgrades.record()
    data = codec.encode([record.epoch, record.notice, record.starts, record.voters, True])
    assert UPGRADES.unpack({"upgrades": sections.Section("upgrades", 1, data)}) == record


def test_a_network_that_begins_with_a_later_version_has_it_at_once_and_nobody_is_unaware():
    upgrades = Upgrades(first_record(committee(1, 1, 1, 1, 1), 1, [TWO, THREE]))
    for epoch in range(1, 4):
        assert (upgrades.see(block(epoch)), upgrades.unaware) == (3, frozenset())
    assert first_unknown(upgrades.starts, [TWO]) == (3, 0)


def test_a_network_that_began_with_a_later_version_goes_on_to_the_next():
    upgrades = Upgrades(first_record(committee(1, 1, 1, 1, 1), 1, [TWO]))
    said = all_say(range(4), TWO, THREE)
    assert [upgrades.see(block(epoch, said)) for epoch in range(1, 4)] == [2, 2, 3]
