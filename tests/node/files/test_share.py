"""A validator finds its share of the leases without drawing all of them in each epoch."""

from random import Random
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from outcry.consensus import ValidatorSet
from outcry.consensus.participation import keepers
from outcry.features.leases.service.share import LeaseShare
from tests.consensus.participation.registry import founded
from tests.sizes import sized

MEMBERS = [replace(one, power=10**6) for one in founded(6, 1).members]
OWN = MEMBERS[0]
LEASES = [SimpleNamespace(number=at, key=Random(at).randbytes(32)) for at in range(100)]


def moved(members, dice, part):
    return [replace(it, power=int(it.power * dice.uniform(1 - part, 1 + part))) for it in members]


@pytest.mark.parametrize("seed", range(sized(1, 50)))
def test_the_share_is_that_of_the_exact_draw_however_the_sets_change(seed):
    dice, share, members = Random(seed), LeaseShare(OWN.consensus, 3), MEMBERS
    sets, exact, found = [], [], {}
    decliners = [[one.operator for one in dice.sample(MEMBERS[1:], at % 3)] for at in range(100)]
    for epoch in range(1, 18):
        members = moved(members, dice, 0.1)
        present = {7: members[:-1], 12: members[1:]}.get(epoch, members)
        sets.append(ValidatorSet(epoch, present))
        exact.append([keepers(one.key, present, 3, decliners[one.number]) for one in LEASES])
        if epoch % 5 == 0:
            continue  # the node is catching up
        stale = share.follow(sets[-3:])
        for at in stale if found else range(100):
            found[at] = share.includes(LEASES[at], decliners[at])
        for at, is_included in found.items():
            assert is_included == any(it.place == OWN.place for by in exact[-3:] for it in by[at])


def test_few_leases_are_drawn_again_if_powers_move_a_little():
    share, first = LeaseShare(OWN.consensus, 3), ValidatorSet(1, MEMBERS)
    share.follow([first])
    for lease in LEASES:
        share.includes(lease, ())
    assert len(share.follow([first, ValidatorSet(2, moved(MEMBERS, Random(1), 0.01))])) < 5
