"""Who keeps a file shows one piece of it: what counts as shown, and for whom it counts."""

from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus import ValidatorSet
from outcry.features.leases.types import Lease
from outcry.node.validators.challenges import Answer, Challenges, Shown
from outcry.primitives import codec
from outcry.primitives.ipfs.pieces import PIECE_BYTES
from tests.consensus.participation.registry import founded
from tests.exchange.lease_world import LeaseWorld, file
from tests.exchange.world import NETWORK
from tests.node.files.keeping_world import pieces_of, root_of

EPOCH_MS = 4_000
BEACON = b"b" * 32
BEFORE, NOW = founded(5, 3), founded(5, 4)
CONTENTS = [
    b"".join(b"%8d" % (seed + number) for number in range(10_000)) for seed in (1, 20_000, 40_000)
]


@pytest.fixture(scope="module")
def leases():
    """Three files, each with three keepers of five."""
    world = LeaseWorld()
    alice = world.outsiders[0]
    for number, content in enumerate(CONTENTS):
        asked = Lease(file(number), len(content), root_of(content), 100)
        world.run(world.envelope(alice, asked))
    world.leases.give_keys(BEACON)
    return world.leases


def drawn(leases, beacon=BEACON):
    challenges = Challenges(NETWORK, EPOCH_MS)
    challenges.see(block(1, 0))
    challenges.draw(beacon, leases, BEFORE, NOW, time_ms=2_000)
    return challenges


def block(height, time_ms, epoch=4):
    return SimpleNamespace(height=height, time_ms=time_ms, epoch=epoch)


def answer(leases, challenges, place, /, **changes):
    """The right answer to the question at `place`, but for `changes`."""
    question = challenges.questions[place]
    content = CONTENTS[next(one.number for one in leases.all() if one.number == question.lease) - 1]
    start = question.index * PIECE_BYTES
    given = {
        "number": place,
        "piece": content[start : start + PIECE_BYTES],
        "proof": pieces_of(content).proof(question.index),
    }
    return codec.encode(Answer(**(given | changes)))


def mask(places):
    return sum(1 << place for place in set(places))


def result(challenges):
    return challenges.see(block(9, 3_000))


def test_who_has_shown_all_that_he_was_asked_for_has_done_his_duty(leases):
    challenges = drawn(leases)
    asked = challenges.questions
    assert len({(item.lease, item.index) for item in asked}) == len(asked), "all are different"
    for number, question in enumerate(asked):
        challenges.take(question.place, answer(leases, challenges, number))
    everybody = mask(item.place for item in asked)
    assert challenges.see(block(8, 2_999)) is None, "there is time left"
    assert result(challenges) == challenges.shown == Shown(9, everybody, everybody)
    assert challenges.questions == ()


@pytest.mark.parametrize(
    "spoil",
    [
        lambda place, right: (place + 1, right()),  # somebody else's answer
        lambda place, right: (place, right(piece=b"x" * PIECE_BYTES)),
        lambda place, right: (place, right(proof=[])),
        lambda place, right: (place, right(number=1_000)),
        lambda place, _right: (place, b"nonsense"),
        lambda place, right: (place, right() + b"\0"),
    ],
)
def test_what_is_not_the_piece_shows_nothing(leases, spoil):
    challenges = drawn(leases)
    asked = challenges.questions
    first = asked[0].place
    for number, question in enumerate(asked):

        def right(asked_for=number, **changes):
            return answer(leases, challenges, asked_for, **changes)

        if question.place == first:
            challenges.take(*spoil(question.place, right))
        else:
            challenges.take(question.place, right())
    told = result(challenges)
    assert told.asked >> first & 1
    assert not told.answered >> first & 1
    assert told.answered == told.asked & ~(1 << first)


def test_an_answer_to_another_question_about_the_same_file_does_not_do(leases):
    challenges = drawn(leases)
    asked = challenges.questions
    one, other = next(
        (a, b)
        for a, first in enumerate(asked)
        for b, second in enumerate(asked)
        if first.lease == second.lease and first.place != second.place
    )
    stolen = codec.decode(Answer, answer(leases, challenges, other), bytes_max=10_000)
    repeated = Answer(one, stolen.piece, stolen.proof)
    challenges.take(asked[one].place, codec.encode(repeated))
    assert challenges._answered == set()


def test_a_file_that_hardly_anybody_can_show_counts_for_nobody(leases):
    """Who leased it has told the root over another file's pieces."""
    challenges = drawn(leases)
    lying = challenges.questions[0].lease
    shown = [item for item in challenges.questions if item.lease != lying]
    for number, question in enumerate(challenges.questions):
        if question.lease != lying:
            challenges.take(question.place, answer(leases, challenges, number))
    everybody = mask(item.place for item in shown)
    assert result(challenges) == Shown(9, everybody, everybody)


def test_what_comes_too_late_is_not_taken(leases):
    challenges = drawn(leases)
    late = answer(leases, challenges, 0)
    place = challenges.questions[0].place
    assert result(challenges) == Shown(9, 0, 0)
    challenges.take(place, late)
    assert challenges.shown == Shown(9, 0, 0)


def test_nothing_comes_of_questions_whose_epoch_ends_too_early(leases):
    challenges = drawn(leases)
    assert challenges.see(block(9, 9_000, epoch=5)) is None
    assert (challenges.questions, challenges.shown) == ((), None)


def test_only_who_had_to_keep_it_in_the_epoch_before_is_asked(leases):
    newcomer = drawn(leases).questions[0].place
    without = ValidatorSet(3, [item for item in BEFORE.members if item.place != newcomer])
    challenges = Challenges(NETWORK, EPOCH_MS)
    challenges.draw(BEACON, leases, without, NOW, time_ms=0)
    assert newcomer not in {item.place for item in challenges.questions}
    first = Challenges(NETWORK, EPOCH_MS)
    first.draw(BEACON, leases, None, NOW, time_ms=0)
    assert first.questions == ()


def test_nobody_is_asked_for_what_has_no_keepers_yet():
    world = LeaseWorld()
    assert drawn(world.leases).questions == ()
    world.run(world.lease(world.outsiders[0], file(1)))
    assert drawn(world.leases).questions == ()
    world.leases.give_keys(BEACON)
    assert drawn(world.leases).questions != ()


@given(st.binary(min_size=32, max_size=32))
def test_everybody_asks_the_same_and_a_snapshot_goes_on(leases, beacon):
    challenges = drawn(leases, beacon)
    assert drawn(leases, beacon).questions == challenges.questions
    restored = Challenges.restored(NETWORK, EPOCH_MS, challenges.record())
    number, question = len(challenges.questions) - 1, challenges.questions[-1]
    for one in (challenges, restored):
        one.take(question.place, answer(leases, one, number))
    assert result(restored) == result(challenges)
