"""Twins: no scenario breaks agreement. `tests/mutants` shows that broken replicas are caught."""

import itertools
from collections import Counter

import pytest
from typer.testing import CliRunner

from outcry.cli.devnet.commands import app
from outcry.consensus.replica.safety import Safety
from outcry.consensus.replica.tree import BlockTree
from outcry.devnet.faults import NoSuchScenario, TwinsFailed, TwinsFileUnreadable
from outcry.devnet.lab.simulation.twins import search
from outcry.devnet.lab.simulation.twins.twins_space import Move, Shape, Space, Votes
from outcry.devnet.lab.simulation.twins.twins_world import Case, play
from tests.devnet.lab.simulation.time_to_search import turns
from tests.sizes import sized

LONG_BATCH = sized(16, 200)  # scenarios in each turn of the search

# The space


@pytest.mark.parametrize(("validators", "twinned"), [(4, 1), (5, 1), (7, 2)])
def test_a_third_runs_twice_and_every_script_is_whole(validators, twinned):
    space = Space(validators, 5)
    assert space.shape.twinned == twinned
    for place in range(50):
        script = space.script(space.shuffled_at(3, place))
        assert len(script) == 5
        for move in script:
            assert 0 <= move.leader < validators
            slots = [slot for connected in move.sets for slot in connected]
            assert sorted(slots) == list(range(validators + twinned))
            assert any(map(space.shape.is_quorum, move.sets))


def test_partitions_are_all_there_once():
    """Against counting them one by one: 5 replicas, at most 3 sets, a quorum of 3 keys."""
    shape = Shape(4)
    wanted = set()
    for labels in itertools.product(range(3), repeat=shape.slots):
        sets = [tuple(s for s in range(5) if labels[s] == label) for label in range(3)]
        sets = [connected for connected in sets if connected]
        if any(shape.is_quorum(connected) for connected in sets):
            wanted.add(frozenset(sets))
    space = Space(4, 2)
    seen = [frozenset(space.script(index)[1].sets) for index in range(space.size)]
    assert set(seen) == wanted
    assert set(Counter(seen).values()) == {space.size // len(wanted)}


def test_a_set_of_twins_is_no_quorum():
    shape = Shape(7)
    assert not shape.is_quorum((0, 1, 2, 3, 7, 8))
    assert shape.is_quorum((0, 1, 2, 3, 4))


def test_every_index_is_another_scenario():
    space = Space(4, 2)
    scripts = {space.script(index) for index in range(space.size)}
    assert len(scripts) == space.size


def test_a_seed_orders_all_indexes_once():
    space = Space(4, 2)
    orders = [[space.shuffled_at(seed, place) for place in range(space.size)] for seed in (1, 2)]
    assert sorted(orders[0]) == sorted(orders[1]) == list(range(space.size))
    assert orders[0] != orders[1]
    assert orders[0] != sorted(orders[0])


def test_first_rounds_have_one_of_every_class_under_renaming():
    """By trying all renamings: 3 honest replicas, two twins, of 4 validators."""
    space = Space(4, 1)
    firsts = [space.script(index)[0] for index in range(space.size)]

    def renamed(move):
        for honest in itertools.permutations((1, 2, 3)):
            for twins in ((0, 4), (4, 0)):
                names = dict(zip((1, 2, 3), honest, strict=True)) | {0: twins[0], 4: twins[1]}
                sets = frozenset(frozenset(names[s] for s in slots) for slots in move.sets)
                leader = 0 if move.leader == 0 else names[move.leader]
                yield leader, sets, move.votes

    classes = {frozenset(renamed(move)) for move in firsts}
    assert len(classes) == len(firsts), "none twice"
    every = {
        frozenset(renamed(Move(leader, move.sets, votes)))
        for move in (space.script(0)[0], *(s for s in _all_second_moves()))
        for leader in range(4)
        for votes in Votes
    }
    assert classes == every, "none is missing"


def _all_second_moves():
    space = Space(4, 2)
    return {space.script(index)[1] for index in range(space.size)}


def test_low_indexes_have_faults_in_the_first_rounds_only():
    space = Space(4, 4)
    first = Space(4, 1).size
    for index in range(first):
        calm = space.script(index)[1:]
        assert all(len(move.sets) == 1 and move.votes == Votes.ALL for move in calm)


def test_there_is_nothing_outside_the_space():
    with pytest.raises(IndexError):
        Space(4, 2).script(Space(4, 2).size)
    with pytest.raises(NoSuchScenario):
        search.describe(Case(4, 2, 10**9))
    with pytest.raises(NoSuchScenario):
        search.sweep(search.Plan(4, 1, scenarios=1_000, seed=None))
    with pytest.raises(NoSuchScenario):
        search.sweep(search.Plan(3))


# Playing


def test_without_faults_every_round_is_decided():
    outcome = play(Case(4, 5, 0))
    assert outcome.violations == ()
    for history in outcome.history[1:4]:
        assert [round_ for round_, _, _ in history][:5] == [1, 2, 3, 4, 5]


@pytest.mark.long
def test_a_case_is_its_own_replay():
    for case in search.Plan(4, scenarios=5, seed=11).cases():
        assert play(case, traced=True) == play(case, traced=True)


@pytest.mark.long
def test_twins_contradict_themselves_and_are_convicted():
    outcomes = [play(case) for case in search.Plan(4, scenarios=60, seed=2).cases()]
    convicted = sum(any(outcome.evidence[1:4]) for outcome in outcomes)
    assert convicted > 10, "scenarios in which nobody lies test little"


@pytest.mark.long
def test_envelopes_are_ordered_alike_by_all_honest_replicas():
    for case in search.Plan(4, scenarios=10, seed=4, envelopes_every=1).cases():
        outcome = play(case)
        assert outcome.violations == ()
        for history in outcome.history[1:4]:
            assert sum(batch for _, _, batch in history) == 6


@pytest.mark.long
def test_no_scenario_with_faults_in_two_rounds_breaks_a_promise():
    report = search.sweep(search.Plan(4, 6, scenarios=sized(50, 200), seed=None))
    assert report.violations == ()


@pytest.mark.long
@pytest.mark.parametrize("validators", [4, 5, 7])
def test_a_search_finds_no_scenario_that_breaks_a_promise(validators):
    for turn in turns(1):
        plan = search.Plan(validators, scenarios=LONG_BATCH, seed=2, start=turn * LONG_BATCH)
        report = search.sweep(plan)
        assert (report.violations, report.scenarios) == ((), LONG_BATCH)
        assert report.with_envelopes == (plan.start + LONG_BATCH) // 16 - plan.start // 16


# Broken on purpose


def commit_by_parents_alone(monkeypatch):
    def committable(self, certificate):
        child = self.get(certificate.block)
        parent = None if child is None else self.get(child.parent)
        known = parent is not None and parent.block is not None
        return parent if known and parent.height > self.tip.height else None

    monkeypatch.setattr(BlockTree, "committable", committable)


def first_caught(plan):
    for case in plan.cases():
        outcome = search.guarded(case)
        if outcome.violations:
            return outcome
    return None


ALL = ((0, 1, 2, 3, 4),)
APART = ((0, 2), (1, 3, 4))
HIDDEN_CERTIFICATE = (
    Move(1, ALL, Votes.NEXT_LEADER_LATE),  # 1 learns of its certificate when all gave up
    Move(
        1, ((0, 1, 2), (3, 4)), Votes.NEXT_LEADER
    ),  # its next one is certified too: only twin 0 knows
    Move(0, APART, Votes.ALL),  # 2 learns it and commits; the other twin leads 1 and 3 past it
    Move(3, APART, Votes.ALL),
    Move(3, APART, Votes.ALL),
)


def test_a_script_written_by_hand_has_an_index_and_passes():
    case = Case(4, 5, Space(4, 5).index_of(HIDDEN_CERTIFICATE))
    assert Space(4, 5).script(case.index) == HIDDEN_CERTIFICATE
    assert play(case).violations == ()


# Files and the command


def test_a_failure_becomes_a_file_that_replays_it(monkeypatch, tmp_path):
    commit_by_parents_alone(monkeypatch)
    case = first_caught(search.Plan(4, 6, scenarios=50, seed=1)).case
    path = search.write_failure(tmp_path / "failures", case)
    kept = search.load_failure(path)
    assert kept.case == case
    assert len(kept.script) == 6
    assert kept.trace
    assert tuple(kept.violations) == play(kept.case).violations
    with pytest.raises(TwinsFailed):
        CliRunner().invoke(app, ["twins", "--replay", str(path)], catch_exceptions=False)


def test_what_is_no_failure_is_refused(tmp_path):
    path = tmp_path / "other.json"
    path.write_text('{"case": 1}')
    for wrong in (path, tmp_path / "missing.json"):
        with pytest.raises(TwinsFileUnreadable):
            search.load_failure(wrong)


def test_a_crash_of_a_replica_is_a_violation(monkeypatch):
    def crash(_self, _block):
        raise KeyError("lost")

    monkeypatch.setattr(Safety, "may_vote", crash)
    assert search.guarded(Case(4, 6, 0)).violations[0].check == "crash"


@pytest.mark.long
def test_the_command_sweeps_tells_and_writes(tmp_path):
    report = tmp_path / "report.json"
    arguments = [
        "twins",
        "--validators",
        "4",
        "--scenarios",
        "8",
        "--seed",
        "3",
        "--json",
        str(report),
    ]
    result = CliRunner().invoke(app, arguments)
    assert result.exit_code == 0, result.output
    assert "8 of" in result.output
    assert b'"failed": 0' in report.read_bytes()


def test_the_command_plays_one_scenario_step_by_step():
    result = CliRunner().invoke(app, ["twins", "--validators", "4", "--index", "77"])
    assert result.exit_code == 0, result.output
    assert "round 1:" in result.output
    assert "commits heights" in result.output


@pytest.mark.process
def test_workers_find_what_one_process_finds(monkeypatch):
    monkeypatch.setattr(search, "CHUNK_SCENARIOS", sized(10, search.CHUNK_SCENARIOS))
    plan = search.Plan(4, scenarios=search.CHUNK_SCENARIOS + 10, seed=9)
    one, two = search.sweep(plan), search.sweep(plan, workers=2)
    assert (one.events, one.commits, one.with_evidence) == (
        two.events,
        two.commits,
        two.with_evidence,
    )
