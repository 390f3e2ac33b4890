"""Sets of validators that change while links, disks and processes fail, and liars lie about it."""

from dataclasses import replace

import pytest

from outcry.consensus import Block, Kind, Member, Slot, ValidatorSet, decode_block
from outcry.consensus.replica import validity
from outcry.consensus.set_agreement import SetCollector, sign_set
from outcry.devnet.lab.simulation import (
    AgreementFleet,
    Disturbance,
    Drift,
    History,
    Liar,
    Scenario,
    Submission,
    Weather,
    World,
    generate,
    in_words,
    membership,
)
from outcry.devnet.lab.simulation.agreement_node import NETWORK
from outcry.devnet.lab.simulation.checks import Facts, all_checks
from outcry.devnet.lab.simulation.scenario import EAGER, scenario_from, scenario_json
from outcry.devnet.lab.simulation.set_lies import SET_HABITS
from outcry.devnet.lab.simulation.set_plan import SetPlan, is_sound
from outcry.primitives import codec
from tests.sizes import sized

pytestmark = pytest.mark.long

EPOCH_MS = 800
GROWING = (
    (84, 84, 84, 84, 0, 0),
    (84, 84, 84, 84, 70, 0),
    (84, 84, 84, 84, 84, 70),
    (0, 84, 84, 84, 84, 84),
    (0, 84, 100, 60, 84, 0),
    (90, 84, 100, 60, 84, 0),
)  # two enter, two leave, power shifts, one comes back


def changing(
    *disturbances: Disturbance,
    powers: tuple[tuple[int, ...], ...] = GROWING,
    liars: tuple[Liar, ...] = (),
    never: tuple[tuple[int, int], ...] = (),
    late_ms: tuple[int, ...] | None = None,
    heal_ms: int = 5_000,
) -> Scenario:
    """A calm network whose set changes as `powers` say; one envelope every 100 ms."""
    count = len(powers[0])
    load = [Submission(at, at // 100, (at // 100 % count,)) for at in range(100, heal_ms, 100)]
    return Scenario(
        seed=1,
        nodes="agreement",
        signatures="stand-in",
        powers=(1,) * count,
        timing=EAGER,
        epoch_ms=EPOCH_MS,
        weather=Weather(),
        drifts=(Drift(),) * count,
        liars=liars,
        dead=(),
        disturbances=disturbances,
        load=tuple(load),
        heal_ms=heal_ms,
        sets=SetPlan(powers, late_ms or (0,) * count, never),
    )


def places(world: World, epoch: int) -> list[int]:
    """Who was in the set of an epoch, as far as the first node knows."""
    return [item.place for item in world.histories()[0].sets[epoch].members]


# Worlds


def test_validators_enter_leave_and_come_back_and_every_order_is_executed() -> None:
    world = World(changing(), keep=True)
    world.run_for(600)
    assert not [line for line in world.trace.lines if " v5 says " in line], "it is not in the set"
    assert world.histories()[5].blocks, "it follows"
    outcome = world.run()
    assert outcome.violation is None
    assert [line for line in world.trace.lines if " v5 says vote" in line]
    assert outcome.executed == 49
    assert places(world, 1) == [0, 1, 2, 3]
    assert places(world, 4) == [1, 2, 3, 4, 5]
    assert places(world, 6) == [0, 1, 2, 3, 4]
    assert outcome.set_changes >= 5


def test_orders_that_a_leaver_accepted_are_executed() -> None:
    world = World(changing())
    world.run_for(3 * EPOCH_MS - 60)
    name = world.submit(900, (0,))
    world.run_for(2_000)
    assert world.facts.accepted[name] == {0}
    replica = world.processes[0].node.replica
    assert replica is not None
    assert 0 not in places(world, 4)
    assert world.run().violation is None
    executed = {item for batch in world.histories()[1].batches for item in batch}
    assert name in executed


def test_without_a_quorum_that_computes_it_the_set_stays_for_an_epoch() -> None:
    world = World(changing(never=((0, 1), (1, 1), (2, 1)), heal_ms=3 * EPOCH_MS))
    assert world.run().violation is None
    assert places(world, 2) == [0, 1, 2, 3]
    assert places(world, 3) == [0, 1, 2, 3, 4, 5]


def test_who_computes_a_set_late_takes_the_one_that_was_agreed_on() -> None:
    world = World(changing(late_ms=(0, 0, 0, 700, 500, 0), heal_ms=3 * EPOCH_MS))
    assert world.run().violation is None
    assert places(world, 2) == [0, 1, 2, 3, 4]


@pytest.mark.parametrize("point", sized(["torn"], ["now", "effects", "lost", "torn", "behind"]))
def test_blackouts_around_the_end_of_an_epoch_are_survived(point: str) -> None:
    everybody = tuple(range(6))
    blackouts = [
        Disturbance("blackout", at, at + 90, everybody, 2, point)
        for at in range(EPOCH_MS - 100, 4_000, EPOCH_MS // 2 + 70)
    ]
    outcome = World(changing(*blackouts)).run()
    assert outcome.violation is None
    assert outcome.crashes > 20
    assert outcome.set_changes > 1


def test_one_that_slept_through_all_changes_comes_back() -> None:
    """Meanwhile the others may lack the last vote of a leaver, until they ask it for blocks."""
    world = World(changing(Disturbance("crash", 300, 14_900, (1,), 0, "now"), heal_ms=15_000))
    world.run_for(14_850)
    assert max(world.histories()[1].sets) == 1
    assert max(world.histories()[2].sets) >= 4
    assert world.run().violation is None


def _left_behind() -> Scenario:
    """Validator 0 misses the end of the last epoch whose set it is in."""
    rows = ((84,) * 5, (0, 84, 84, 84, 84))
    return replace(
        changing(Disturbance("partition", 500, 2_500, (0,)), powers=rows, heal_ms=2_600),
        patience_ms=9_000,
    )


def test_one_that_missed_its_own_leaving_asks_for_blocks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nobody speaks to it any more, and it believes that it is in the set."""
    assert World(_left_behind()).run().violation is None
    monkeypatch.setattr(membership, "QUIET_MS_MAX", 10**9)
    violation = World(_left_behind()).run().violation
    assert violation is not None
    assert violation.check == "liveness-after-heal"


# Liars


@pytest.mark.parametrize("habits", sized([SET_HABITS], [(habit,) for habit in SET_HABITS]))
@pytest.mark.parametrize("index", sized([0], [0, 5]))
def test_a_liar_about_sets_harms_nobody(habits: tuple[str, ...], index: int) -> None:
    outcome = World(changing(liars=(Liar(index, habits),))).run()
    assert outcome.violation is None
    assert outcome.set_changes > 2
    assert outcome.executed > 20


def test_two_votes_on_sets_are_evidence() -> None:
    world = World(changing(liars=(Liar(2, ("split-sets",)),), heal_ms=3 * EPOCH_MS))
    assert world.run().violation is None
    slots = set()
    for process in world.processes:
        if process.is_honest and process.node.replica is not None:
            slots |= {item.slot for item in process.node.replica.evidence}
    assert slots == {Slot.SET}


@pytest.mark.parametrize("index", sized([5], [2, 5]))
def test_votes_of_one_that_has_left_end_no_process(index: int) -> None:
    """They come from a place that is vacant, or beyond the last one that is held."""
    left = tuple(0 if node == index else 84 for node in range(6))
    rows = ((84,) * 6, left, left)
    liar = Liar(index, ("intrude",))
    outcome = World(changing(powers=rows, liars=(liar,), heal_ms=3 * EPOCH_MS)).run()
    assert outcome.violation is None
    assert outcome.set_changes == 1


# Checks


class _Past:
    """What a good simulation left behind, to be falsified."""

    def __init__(self) -> None:
        world = World(changing(heal_ms=2_600))
        assert world.run().violation is None
        self.history: History = world.histories()[1]

    def found(self, name: str, *histories: History) -> list[str]:
        check = next(check for check in all_checks(NETWORK) if check.name == name)
        return list(check.audit(Facts(NETWORK), dict(enumerate(histories))))


@pytest.fixture(scope="module")
def past() -> _Past:
    return _Past()


def test_checks_of_sets_find_nothing_in_a_good_past(past: _Past) -> None:
    assert len(past.history.sets) >= 4
    for name in ("same-set", "certified-set", "members-only", "same-computation"):
        assert past.found(name, past.history, past.history) == []


def test_another_set_on_one_node_is_found(past: _Past) -> None:
    sets = dict(past.history.sets)
    sets[3] = sets[2].succeeded(3)
    assert past.found("same-set", past.history, replace(past.history, sets=sets))


def test_a_set_in_force_that_no_block_agreed_on_is_found(past: _Past) -> None:
    sets = dict(past.history.sets)
    sets[3] = sets[2].succeeded(3)
    assert any("epoch 3" in item for item in past.found("certified-set", _with_sets(past, sets)))


def test_a_certified_set_that_is_not_taken_is_found(past: _Past) -> None:
    changed = {block.epoch for block in map(_block, past.history.wires) if block.change}
    assert {1, 2} <= changed
    sets = {epoch: past.history.sets[1].succeeded(epoch) for epoch in past.history.sets}
    assert past.found("certified-set", _with_sets(past, sets))


def test_a_certificate_of_a_set_without_a_quorum_is_found(past: _Past) -> None:
    block = next(item for item in map(_block, past.history.wires) if item.change)
    assert block.change is not None
    old = past.history.sets[block.epoch]
    mighty = Member(bytes(20), 31, bytes(32), 10**6, 1, b"")
    sets = dict(past.history.sets) | {
        block.epoch: ValidatorSet(block.epoch, [*old.members, mighty])
    }
    weak = past.found("certified-set", _with_sets(past, sets))
    assert any("quorum" in item for item in weak)


def test_a_certificate_of_a_set_with_a_wrong_signature_is_found(past: _Past) -> None:
    check = next(
        check for check in all_checks(NETWORK, lambda *_: False) if check.name == "certified-set"
    )
    assert any("not signed" in item for item in check.audit(Facts(NETWORK), {0: past.history}))


def test_a_stranger_in_a_certificate_is_found(past: _Past) -> None:
    sets = dict(past.history.sets)
    sets[2] = type(sets[2])(2, sets[2].members[1:])
    found = past.found("members-only", _with_sets(past, sets))
    assert any("v0" in item for item in found)


def test_other_scores_on_one_node_are_found(past: _Past) -> None:
    one, other = History(computed={2: b"scores"}), History(computed={2: b"others"})
    assert past.found("same-computation", one, other)
    assert not past.found("same-computation", one, one)


def test_two_sets_for_one_epoch_by_an_honest_key_are_found() -> None:
    key = AgreementFleet((1,) * 4).keys[0]
    check = next(c for c in all_checks(NETWORK) if c.name == "one-signature-per-slot")
    one, other = (codec.encode(sign_set(key, NETWORK, 2, bytes([n]) * 32, 0)) for n in range(2))
    assert not list(check.sent(0, Kind.SET_VOTE, one))
    assert not list(check.sent(0, Kind.SET_VOTE, one))
    assert list(check.sent(0, Kind.SET_VOTE, other))


def test_a_certificate_that_nobody_checks_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nobody computes a set in the second epoch; a block of the first liar that leads in time
    brings the one of the first."""
    monkeypatch.setattr(validity, "check_set_certificate", lambda *_: None)
    never = tuple((node, epoch) for node in range(6) for epoch in (2, 3))
    worlds = (changing(liars=(Liar(i, ("stale-changes",)),), never=never) for i in range(6))
    found = (World(world).run().violation for world in worlds)
    violation = next(filter(None, found), None)
    assert violation is not None
    assert violation.check in ("certified-set", "same-set", "no-local-fault")


def test_a_set_that_a_minority_agreed_on_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    def at_once(self: SetCollector) -> None:
        committee = self._committee
        quorum, committee.is_quorum = committee.is_quorum, lambda _power: True  # type: ignore[method-assign]
        complete(self)
        committee.is_quorum = quorum  # type: ignore[method-assign]

    complete = SetCollector.complete
    monkeypatch.setattr(SetCollector, "complete", at_once)
    monkeypatch.setattr(validity, "check_set_certificate", lambda *_: None)
    violation = World(changing()).run().violation
    assert violation is not None
    assert violation.check == "certified-set"


# Scenarios


def test_liars_and_dead_are_below_a_third_of_every_set() -> None:
    planned = moved = 0
    for seed in range(400):
        scenario = generate(seed)
        if scenario.sets is None:
            continue
        planned += 1
        faulty = [liar.index for liar in scenario.liars] + list(scenario.dead)
        assert all(is_sound(row, faulty) for row in scenario.sets.powers)
        moved += len(set(scenario.sets.powers)) > 1
    assert 60 < planned < 140
    assert moved > planned // 2


def test_a_seed_keeps_all_else_when_its_set_changes() -> None:
    for seed in range(60):
        plain, sets = generate(seed, sets=False), generate(seed, sets=True)
        assert plain.sets is None
        assert sets.sets is not None
        assert [liar.index for liar in plain.liars] == [liar.index for liar in sets.liars]
        same = replace(sets, sets=None, epoch_ms=plain.epoch_ms, liars=plain.liars)
        assert same == plain


def test_a_plan_survives_json_and_is_told_in_words() -> None:
    for seed in range(40):
        scenario = generate(seed, sets=True)
        assert scenario_from(scenario_json(scenario)) == scenario
    words = "\n".join(in_words(changing(never=((3, 2),), late_ms=(0, 0, 9, 0, 0, 0))))
    assert "epoch 1: v0 (84), v1 (84), v2 (84), v3 (84); observing: v4, v5" in words
    assert "epoch 2: v4 enters (70)" in words
    assert "epoch 4: v0 leaves, v5 has 84 instead of 70" in words
    assert "late with the next set: v2 9 ms" in words
    assert "in epoch 2, no next set is computed by v3" in words


def _block(wire: bytes) -> Block:
    return decode_block(wire, NETWORK)


def _with_sets(past: _Past, sets: dict[int, ValidatorSet]) -> History:
    return replace(past.history, sets=sets)
