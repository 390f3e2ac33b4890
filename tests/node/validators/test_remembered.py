"""The record of participation is enough to go on, and no field of it is there in vain."""

from random import Random
from typing import Any

import pytest
from msgspec import structs

from outcry.consensus import ValidatorSet
from outcry.consensus.participation import DUTIES, duties
from outcry.consensus.participation import remembered as counted
from outcry.consensus.participation.remembered import DutiesRecord
from outcry.node.validators import participation, remembered
from outcry.node.validators.remembered import PARTICIPATION
from outcry.primitives import sections
from outcry.primitives.codec import Record
from tests.node.validators.participation_world import live
from tests.sizes import sized

REPORTS_KEPT = 5  # so that the oldest ones go
PRICES_ROUND_MS = 100  # several rounds fit into these epochs
STEPS_SEEN = 40  # blocks in which a mistake has to show: nearly three epochs
FIELDS = {
    f"{found.__name__}.{name}"
    for room in (counted, remembered)
    for found in vars(room).values()
    if isinstance(found, type) and issubclass(found, Record) and found.__module__ == room.__name__
    for name in found.__struct_fields__
}


@pytest.fixture(scope="module", params=sized([3], [3, 4]))
def history(request):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(participation, "REPORTS_KEPT_ITEMS_MAX", REPORTS_KEPT)
        patch.setattr(duties, "PRICES_ROUND_MS", PRICES_ROUND_MS)
        yield live(request.param)


def stored(account):
    """The bytes that a snapshot has of an account."""
    return sections.write([PARTICIPATION.pack(account.record())])


def reread(history, account):
    """The account as another node has it that reads those bytes."""
    record = PARTICIPATION.unpack(sections.read(stored(account)))
    return history.restored(record)


def answers(account):
    """All that the node asks an account for between two blocks."""
    election = account.election
    openings = [account.opening(epoch) for epoch in range(account.epoch + 1)]
    return (
        account.sets,
        account.standings,
        [account.decides_since(epoch) for epoch in range(account.epoch + 2)],
        account.challenges.questions,
        account.challenges.shown,
        list(account.proofs),
        None if election is None else (election.set, election.standings),
        [
            (found.height, found.before, found.committee.set, found.standing)
            for found in openings
            if found is not None
        ],
        [
            (item.members, item.measured, item.judgement, item.shown, item.opening.height)
            for item in account.reports
        ],
    )


@pytest.mark.parametrize("often", sized([0.05], [0.05, 0.5, 1.0]))
@pytest.mark.long
def test_an_account_that_was_restored_goes_on_like_one_that_was_not(history, often):
    dice, one, other = Random(often), history.account(), history.account()
    for step in history.steps:
        if dice.random() < often:
            other = reread(history, other)
        assert stored(one) == stored(other)
        assert answers(one) == answers(other)
        assert history.execute(one, step) == history.execute(other, step)
    assert len(one.reports) == REPORTS_KEPT
    assert one.proofs


@pytest.mark.long
def test_what_is_asked_in_between_changes_nothing(history):
    one, other = history.account(), history.account()
    for step in history.steps:
        stored(one)
        assert history.execute(one, step) == history.execute(other, step)
    assert stored(one) == stored(other)


def test_epochs_whose_set_stayed_are_told_from_others():
    spans = participation._spans([1, 3, 4, 4, 5, 9])
    assert [(item.first, item.last) for item in spans] == [(1, 1), (3, 5), (9, 9)]
    assert list(participation._epochs(spans)) == [1, 3, 4, 5, 9]


def test_every_duty_has_its_place_in_the_record():
    assert DutiesRecord.__struct_fields__ == tuple(duty.name for duty in DUTIES)


# ---- nothing in vain --------------------------------------------------------------------------


def without(value: Any) -> Any:
    """The value that a field has in a program that forgets it."""
    match value:
        case bool():
            return not value
        case int():
            return 0
        case bytes() | str():
            return value[:0] if isinstance(value, str) else bytes(len(value))
        case ValidatorSet():
            return structs.replace(value, members=value.members[:-1])
        case [int(), *_]:
            return [0] * len(value)
        case [[int(), *_], *_]:
            return [[0] * len(row) for row in value]
        case list():
            return []
    return None


def forgetful(record: Record):
    """By name of a field, the record without it; the fields of records in it, too."""
    for name in record.__struct_fields__:
        value = getattr(record, name)
        field = f"{type(record).__name__}.{name}"
        if field not in FIELDS:
            continue
        if without(value) != value:
            yield field, structs.replace(record, **{name: without(value)})
        if isinstance(value, Record):
            for inner, changed in forgetful(value):
                yield inner, structs.replace(record, **{name: changed})
        elif isinstance(value, list) and value and isinstance(value[-1], Record):
            for inner, changed in forgetful(value[-1]):
                yield inner, structs.replace(record, **{name: [*value[:-1], changed]})


def course(history, record, steps):
    """All that is seen of an account that goes on from a record."""
    try:
        account = history.restored(record)
        first = answers(account)
        return first, [history.execute(account, step) for step in steps], answers(account)
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        return repr(error)


@pytest.mark.long
def test_a_field_that_is_forgotten_is_missed(history):
    """Each is dropped in turn, at several heights, until somebody notices."""
    account, missed = history.account(), set()
    for place, step in enumerate(history.steps):
        record, steps = account.record(), history.steps[place : place + STEPS_SEEN]
        right = None
        for field, forgotten in forgetful(record):
            if field not in missed:
                right = right or course(history, record, steps)
                if course(history, forgotten, steps) != right:
                    missed.add(field)
        history.execute(account, step)
    assert missed == FIELDS
