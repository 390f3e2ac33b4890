"""The sequencer keeps its promises, and gives what counting everything anew would give."""

from itertools import pairwise
from types import SimpleNamespace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.consensus import fair_order, final_order
from outcry.consensus import sequencer as module
from outcry.consensus.committee import Committee, Validator
from outcry.consensus.sequencer import BATCH_ITEMS_MAX, HELD_MS_MAX, Sequencer
from outcry.primitives import codec
from outcry.primitives.hashing import digest
from tests.consensus.test_fair_order import plain_precedence, plain_ranked_pairs, saw_first
from tests.consensus.world import NETWORK

NAMES = [bytes([number]) * 32 for number in range(8)]
STEP_MS = 30
NO_KEYS = {}


def committee_of(powers):
    return Committee(NETWORK, 1, [Validator(bytes(32), power) for power in powers])


def block(number, links, time_ms=None):
    return SimpleNamespace(
        links=[SimpleNamespace(author=author, items=items, shut=[]) for author, items in links],
        cid=b"block %d" % number,
        height=number + 1,
        time_ms=number * STEP_MS if time_ms is None else time_ms,
    )


def commit(sequencer, made, keys=NO_KEYS):
    """The batch that a block makes executable, in its final order."""
    return tuple(final_order(sequencer.commit(made), keys, NETWORK))


def run(committee, blocks):
    """The circles in the batches of blocks of links."""
    sequencer = Sequencer(committee)
    return [sequencer.commit(block(number, links)) for number, links in enumerate(blocks)]


def batches(committee, blocks):
    return [tuple(final_order(batch, NO_KEYS, NETWORK)) for batch in run(committee, blocks)]


def plain_batches(committee, blocks):
    """All links so far, read again for every block; slow, and nothing to get wrong."""
    powers, bound, done, out = committee.weights, committee.fairness_bound, set(), []
    for count in range(1, len(blocks) + 1):
        lists = [[] for _ in powers]
        for links in blocks[:count]:
            for author, items in links:
                lists[author] += [item for item in items if item not in lists[author]]

        def power(*pair, lists=lists):
            seen = (
                saw_first(*pair, list_) if len(pair) > 1 else pair[0] in list_ for list_ in lists
            )
            return sum(p for p, known in zip(powers, seen, strict=True) if known)

        ready = [n for n in NAMES if n not in done and power(n) >= committee.quorum]
        waits = {n for n in NAMES if n not in done and n not in ready}

        def must_wait(n, o, power=power, ready=ready):
            return power(n, o) <= bound or (o in ready and power(n, o) < power(o, n))

        while more := {n for n in ready if any(must_wait(n, o) for o in waits)} - waits:
            waits |= more
        free = [n for n in ready if n not in waits]
        drawn = int.from_bytes(digest("outcry/sequence-tie/1", NETWORK, codec.encode([])))
        everybody = [author for author, p in enumerate(powers) for _ in range(p)]
        chosen = everybody[drawn % len(everybody)]
        seen = [n for list_ in lists[chosen:] + lists[:chosen] for n in list_]
        ties = [seen.index(n) for n in free]
        numbered = [[free.index(n) for n in list_ if n in free] for list_ in lists]
        before = plain_precedence(len(free), powers, numbered)
        out.append(tuple(free[item] for item in plain_ranked_pairs(before, ties)))
        done |= set(free)
    return out


@st.composite
def histories(draw):
    powers = draw(st.lists(st.integers(1, 5), min_size=1, max_size=6))
    authors = st.integers(0, len(powers) - 1)
    links = st.tuples(authors, st.lists(st.sampled_from(NAMES), max_size=6))
    return committee_of(powers), draw(st.lists(st.lists(links, max_size=6), min_size=1, max_size=6))


@given(histories())
def test_batches_are_those_of_the_plain_count(history):
    assert batches(*history) == plain_batches(*history)


@given(histories())
def test_what_is_executed_was_at_hand_at_the_vote(history):
    committee, blocks = history
    sequencer = Sequencer(committee)
    for number, links in enumerate(blocks):
        made = block(number, links)
        new = {item for link in made.links for item in link.items}
        voted_on = sequencer.non_blank(new, made.links)
        assert new & set(commit(sequencer, made)) <= set(voted_on)


@st.composite
def lies(draw):
    """Honest validators that see some pairs alike, liars below a quarter, and a leader that lets
    each report into the chain as slowly as it likes."""
    count = draw(st.integers(5, 9))
    liars = (count - 1) // 4
    alike = draw(st.permutations(NAMES))
    lists = []
    for author in range(count):
        if author < liars:
            lists.append(draw(st.permutations(NAMES).map(lambda x: x[: len(x) // 2])))
            continue
        places = [place + draw(st.integers(0, 3)) for place in range(len(NAMES))]
        lists.append([alike[i] for i in sorted(range(len(NAMES)), key=places.__getitem__)])
    blocks, shown = [], [0] * count
    while any(shown[author] < len(lists[author]) for author in range(count)):
        steps = draw(st.lists(st.integers(0, 4), min_size=count, max_size=count))
        steps = steps if any(steps) else [len(NAMES)] * count
        blocks.append(
            [
                (author, lists[author][shown[author] : shown[author] + step])
                for author, step in enumerate(steps)
            ]
        )
        shown = [done + step for done, step in zip(shown, steps, strict=True)]
    return committee_of([1] * count), blocks, lists[liars:]


@given(lies())
def test_a_pair_that_all_honest_validators_saw_in_one_order_is_reversed_only_in_a_circle(case):
    committee, blocks, honest = case
    parts = [circle.names for batch in run(committee, blocks) for circle in batch]
    assert {item for part in parts for item in part} == set(NAMES), "what all report has its place"
    place = {item: number for number, part in enumerate(parts) for item in part}
    for a in NAMES:
        for b in NAMES:
            if all(list_.index(a) < list_.index(b) for list_ in honest if a != b):
                assert place[a] <= place[b]


@given(histories())
@settings(max_examples=50)
@pytest.mark.long
def test_a_small_batch_leaves_the_rest_in_its_place(history):
    committee, blocks = history
    sequencer, out = Sequencer(committee), []
    placed = {name for batch in batches(committee, blocks) for name in batch}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(module, "BATCH_ITEMS_MAX", 2)
        patch.setattr(fair_order, "RANKED_ITEMS_MAX", 2)
        for number, links in enumerate([*blocks, *[[]] * len(NAMES)]):
            batch = commit(sequencer, block(number, links))
            assert len(batch) <= 2
            out += batch
    assert placed <= set(out)


def test_of_more_than_can_be_compared_the_earliest_come_first():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(module, "ORDERED_ITEMS_MAX", 3)
        patch.setattr(module, "AGREED_ITEMS_MAX", 0)
        links = [(author, NAMES) for author in range(5)]
        found = batches(committee_of([1] * 5), [links, [], []])
    assert found == [tuple(NAMES[:3]), tuple(NAMES[3:6]), tuple(NAMES[6:])]


def test_an_envelope_waits_for_one_that_may_have_come_first_but_not_for_ever():
    a, b = NAMES[:2]
    sequencer = Sequencer(committee_of([1] * 5))
    links = [(0, [a, b]), (1, [a, b]), (2, [a, b]), (3, [b])]
    assert commit(sequencer, block(0, links, 0)) == ()
    assert sequencer.has_backlog
    assert commit(sequencer, block(1, [], HELD_MS_MAX - 1)) == ()
    assert commit(sequencer, block(2, [], HELD_MS_MAX)) == (b,)


def test_an_order_that_was_held_back_is_not_overtaken_when_the_wait_ends():
    """One honest validator can never report `bait`; the last one reports the others to cheat."""
    bait, first, second = NAMES[:3]
    sequencer = Sequencer(committee_of([1] * 5))
    seen = [bait, first, second]
    assert commit(sequencer, block(0, [(0, seen), (1, seen), (2, seen), (4, [second])], 0)) == ()
    assert commit(sequencer, block(1, [(3, [first, second])], STEP_MS)) == ()
    assert commit(sequencer, block(2, [], HELD_MS_MAX)) == (first, second)


def test_an_envelope_that_cannot_be_reported_holds_others_back_only_once():
    bait, later = NAMES[0], NAMES[1:]
    sequencer = Sequencer(committee_of([1] * 5))  # the fifth is down
    commit(sequencer, block(0, [(author, [bait]) for author in range(3)], 0))
    for number, item in enumerate(later, 1):
        links = [(author, [item]) for author in range(4)]
        assert commit(sequencer, block(number, links, HELD_MS_MAX + number)) == (item,)


def test_who_could_not_open_an_envelope_may_say_later_that_it_can():
    (item, *_), sequencer = NAMES, Sequencer(committee_of([1] * 4))
    first = block(0, [(author, [item]) for author in range(3)])
    first.links[2].shut = [0]
    assert commit(sequencer, first) == ()
    assert commit(sequencer, block(1, [(2, [item])])) == (item,)


def test_what_a_third_cannot_open_gets_no_place_and_keeps_nobody_waiting():
    bait, other = NAMES[:2]
    sequencer = Sequencer(committee_of([1] * 5))
    made = block(0, [(author, [bait, other]) for author in range(5)])
    made.links[3].shut = made.links[4].shut = [0]
    assert commit(sequencer, made) == (other,)


def test_a_batch_has_room_for_so_many():
    names = [number.to_bytes(32, "big") for number in range(BATCH_ITEMS_MAX + 1)]
    found = batches(committee_of([1]), [[(0, names)], []])
    assert found == [tuple(names[:-1]), (names[-1],)]


def test_in_a_circle_the_keys_of_the_batch_decide_between_equal_pairs():
    """Nobody knows them before the batch is final, so no leader can choose."""
    ring = NAMES[:3]
    links = [(author, ring[author:] + ring[:author]) for author in range(3)]
    orders = {
        commit(Sequencer(committee_of([1] * 3)), block(0, links), {ring[0]: bytes([key]) * 16})
        for key in range(40)
    }
    assert len(orders) > 2
    assert all(set(order) == set(ring) for order in orders)


def test_an_envelope_that_one_honest_validator_cannot_open_is_not_overtaken():
    """It came into the set since, and says so; all honest saw `first` before `second`."""
    seen = first, second = NAMES[:2]
    sequencer = Sequencer(committee_of([1] * 5))
    made = block(0, [(0, seen), (1, seen), (3, seen), (4, [second])])
    made.links[2].shut = [0]
    assert commit(sequencer, made) == ()
    assert commit(sequencer, block(1, [(2, seen), (4, [first])])) == (first, second)


def test_one_liar_reverses_no_pair_while_more_wait_than_can_be_compared():
    """All are overdue, and the liar names the second of two first, and the first last."""
    names = [bytes([number]) * 32 for number in range(60)]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(module, "ORDERED_ITEMS_MAX", 12)
        patch.setattr(module, "AGREED_ITEMS_MAX", 0)
        for first, second in pairwise(names):
            lie = [second, *(name for name in names if name not in (first, second)), first]
            links = [*((author, names) for author in range(4)), (4, lie)]
            sequencer, out = Sequencer(committee_of([1] * 5)), []
            for number in range(len(names)):
                time_ms = number * HELD_MS_MAX
                out += commit(sequencer, block(number, links if not number else [], time_ms))
            assert sorted(out) == names
            assert out.index(first) < out.index(second)


def test_a_flood_of_envelopes_that_get_no_place_keeps_out_only_what_is_older():
    """Two of five cannot open them, so they cost their sender nothing."""
    sequencer, flood = Sequencer(committee_of([1] * 5)), 40
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(module, "WAITING_PER_AUTHOR_ITEMS_MAX", flood // 2)
        for number in range(flood):
            made = block(number, [(author, [bytes([100 + number]) * 32]) for author in range(5)])
            made.links[3].shut = made.links[4].shut = [0]
            assert commit(sequencer, made) == ()
        assert sequencer.statistics().pending == flood // 2
        links = [(author, NAMES[:1]) for author in range(5)]
        assert commit(sequencer, block(flood, links)) == (NAMES[0],)
