"""The record of participation is enough to go on."""

from random import Random

import pytest

from outcry.consensus.participation import DUTIES, duties
from outcry.consensus.participation.remembered import DutiesRecord
from outcry.node.validators import participation
from outcry.node.validators.remembered import PARTICIPATION
from outcry.primitives import sections
from tests.node.validators.participation_world import EPOCHS, live
from tests.sizes import sized

REPORTS_KEPT = 5  # so that the oldest ones go
PRICES_ROUND_MS = 100  # several rounds fit into these epochs


@pytest.fixture(scope="module", params=sized([3], [3, 4]))
def history(request):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(participation, "REPORTS_KEPT_ITEMS_MAX", REPORTS_KEPT)
        patch.setattr(duties, "PRICES_ROUND_MS", PRICES_ROUND_MS)
        yield live(request.param, sized(8, EPOCHS))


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
    """Writing a record changes nothing either: the third account writes none until the end."""
    dice, one, other = Random(often), history.account(), history.account()
    untouched = history.account()
    for step in history.steps:
        if dice.random() < often:
            other = reread(history, other)
        assert stored(one) == stored(other)
        assert answers(one) == answers(other)
        result = history.execute(untouched, step)
        assert history.execute(one, step) == history.execute(other, step) == result
    assert stored(one) == stored(untouched)
    assert len(one.reports) == REPORTS_KEPT
    assert one.proofs


def test_epochs_whose_set_stayed_are_told_from_others():
    spans = participation._spans([1, 3, 4, 4, 5, 9])
    assert [(item.first, item.last) for item in spans] == [(1, 1), (3, 5), (9, 9)]
    assert list(participation._epochs(spans)) == [1, 3, 4, 5, 9]


def test_every_duty_has_its_place_in_the_record():
    assert DutiesRecord.__struct_fields__ == tuple(duty.name for duty in DUTIES)
