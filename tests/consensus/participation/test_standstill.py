"""Who does nothing must not keep others out, nor bring the network to a standstill."""

from itertools import combinations, count

import pytest

from outcry.consensus.participation import POWER_TOTAL, Tally
from tests.consensus.participation.network import DILIGENT, SILENT, Network
from tests.consensus.participation.registry import (
    RULES,
    STAKE,
    candidate,
    elected,
    founded,
    numbers,
    of_score,
    operator,
    standing,
    standings,
)

EPOCHS = 40  # within so many a newcomer has most of a median's power


def idlers(network, total, stake=STAKE * 105 // 100):
    """Candidates that never vote, ask for each release, and make up for what they are slashed."""
    names = range(100, 100 + total)
    for number in names:
        network.candidates[operator(number)] = candidate(number, stake, unjail=True)
        network.duties[operator(number)] = SILENT

    def run(epochs):
        for _ in range(epochs):
            network.run(1)
            for number in names:
                network.change(number, stake=stake)

    return run


def test_an_election_with_three_members_at_the_cap_and_one_to_go_comes_to_an_end():
    """Members 0 to 2 fill the cap of four, 3 is too small, 4 and 5 leave, and 9 wants to enter."""
    stakes = [STAKE * 115 // 100] * 3 + [RULES.stake_min - 1, STAKE, STAKE]
    powers = [203_540] * 3 + [35_398, 176_991, 176_991]
    candidates = [candidate(n, stake, leaving=n > 3) for n, stake in enumerate(stakes)]
    known = of_score(range(6)) | standings(standing(3, below=1))
    newcomer = candidate(9, STAKE * 85 // 100)
    election = elected(founded(6, powers=powers), known, [*candidates, newcomer])
    assert sum(election.set.powers()) == POWER_TOTAL
    assert {0, 1, 2} <= numbers(election.set)


@pytest.mark.parametrize(("founders", "rivals"), [(4, 3), (5, 6), (7, 12), (16, 15)])
def test_larger_stakes_that_never_vote_do_not_keep_a_newcomer_out(founders, rivals):
    network = Network(founders, [candidate(number) for number in range(founders)])
    run = idlers(network, rivals)
    network.candidates[operator(50)] = candidate(50)
    run(EPOCHS)
    assert network.power(50) >= POWER_TOTAL / (founders + 1 + rivals * 1.05)


def test_a_member_that_was_jailed_once_is_not_kept_out_by_fresh_ids():
    """Six ordinary stakes that enter, vote and leave again, each time under another id."""
    network = Network(5, [candidate(number) for number in range(5)])
    network.run(6)
    network.duties[operator(4)] = SILENT
    network.run(3)
    del network.duties[operator(4)]
    network.run(2)
    assert not network.power(4)
    network.change(4, unjail=True)
    fresh = count(1_000)
    for _ in range(EPOCHS):
        for name in list(network.candidates):
            if int.from_bytes(name, "big") >= 1_000 and network.sets[network.epoch].member(name):
                del network.candidates[name]
        while len(network.candidates) < 5 + 6:
            number = next(fresh)
            network.candidates[operator(number)] = candidate(number)
        network.run(1)
    assert 10 * network.power(4) >= 9 * network.median_power()


def test_epochs_of_few_blocks_do_not_let_silent_entrants_grow_to_a_third():
    for short in combinations(range(2, 9), 2):
        network = Network(4, [candidate(number) for number in range(4)])
        network.run(3)
        run = idlers(network, 3, STAKE * 115 // 100)
        for epoch in range(10):
            few = epoch in short
            for number in range(4):
                network.duties[operator(number)] = {"vote": Tally(2, 2)} if few else DILIGENT
            for number in range(100, 103):
                network.duties[operator(number)] = {"vote": Tally(0, 2)} if few else SILENT
            run(1)
            assert 3 * sum(network.power(n) for n in range(100, 103)) < POWER_TOTAL, short


@pytest.mark.parametrize("stake", [100, 114, 115, 150])
def test_a_single_validator_is_joined_by_others(stake):
    network = Network(1, [candidate(0)])
    network.run(5)
    network.candidates[operator(1)] = candidate(1, STAKE * stake // 100)
    network.candidates[operator(2)] = candidate(2, STAKE * 88 // 100)
    network.run(10)
    assert numbers(network.sets[network.epoch]) == {0, 1, 2}


def test_members_that_do_not_vote_gain_nothing_while_they_could_become_a_third():
    """One founder stopped, one newcomer never ran: the newcomer's ramp must not end the quorum."""
    for founders in (1, 4, 5):
        for done in range(20, 51, 5):
            network = Network(founders, [candidate(number) for number in range(founders)])
            busy = {"vote": Tally(50, 50), "propose": Tally(9, 10), "report": Tally(done, 50)}
            for number in range(1, founders):
                network.duties[operator(number)] = busy
            network.run(8)
            dead = [100] if founders == 1 else [0, 100]
            for number in dead:
                network.duties[operator(number)] = SILENT
            network.candidates[operator(100)] = candidate(100, STAKE * 115 // 100)
            for _ in range(6):
                network.run(1)
                lost = sum(network.power(number) for number in dead)
                assert 3 * lost < POWER_TOTAL, (founders, done, network.epoch)
