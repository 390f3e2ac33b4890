"""Whole nodes whose power follows from stakes and deeds, while files tear and nodes crash."""

from dataclasses import replace

import pytest

from outcry.devnet.lab.simulation import Disturbance, World, generate, in_words
from outcry.devnet.lab.simulation.full.fleet import STAKE_MIN_UNITS, STAKE_STEP_UNITS
from outcry.devnet.lab.simulation.full.node import FullNode
from outcry.devnet.lab.simulation.scenario import EAGER, FAULTY_PERCENT_MAX, Scenario
from tests.sizes import sized

pytestmark = pytest.mark.long

EPOCH_MS = 700


def staked(*disturbances: Disturbance, dead: tuple[int, ...] = (), count: int = 5) -> Scenario:
    """A calm network with stakes, and orders."""
    base = generate(3, "full", count, sets=True)
    return replace(
        base,
        powers=(1,) * count,
        timing=EAGER,
        epoch_ms=EPOCH_MS,
        liars=(),
        dead=dead,
        disturbances=disturbances,
        load=tuple(replace(item, to=(1, 2), at_ms=item.number * 60) for item in base.load),
        weather=replace(base.weather, drop_ppm=0, slow_ppm=0, delay_ms=(1, 8)),
        heal_ms=3_500,
        patience_ms=30_000,
    )


def full(world: World, index: int) -> FullNode:
    node = world.processes[index].node
    assert isinstance(node, FullNode)
    return node


def test_scores_change_powers_and_all_money_adds_up() -> None:
    world = World(staked())
    outcome = world.run()
    assert outcome.violation is None
    assert outcome.set_changes >= 1
    history = world.histories()[2]
    assert len(history.computed) >= 3
    exchange = full(world, 2).exchange
    assert exchange is not None
    assert exchange.staking is not None
    assert exchange.staking.statistics().bonded == sum(
        STAKE_MIN_UNITS + number * STAKE_STEP_UNITS for number in range(5)
    )
    assert history.imbalance == ""


@pytest.mark.parametrize("point", sized(["lost"], ["now", "lost", "torn", "behind"]))
def test_a_restart_computes_the_same_scores_and_sets_again(point: str) -> None:
    crashes = [
        Disturbance("crash", at, at + 120, (at // 400 % 5,), 400, point)
        for at in range(800, 3_300, 400)
    ]
    world = World(staked(*crashes))
    outcome = world.run()
    assert outcome.violation is None
    assert outcome.crashes >= 5
    computed = [history.computed for history in world.histories().values()]
    assert len(computed[0]) >= 3
    assert all(item[2] == computed[0][2] for item in computed)


def test_another_election_on_one_node_is_found() -> None:
    world = World(staked())
    world.run_for(EPOCH_MS // 2)
    execution = full(world, 3)._execution
    assert execution is not None
    participation = execution.participation
    assert participation is not None
    participation._beacon = b"\x01" * 32  # which gives the next set its seed
    violation = world.run().violation
    assert violation is not None
    assert violation.check in ("same-computation", "no-local-fault", "conservation")


def test_at_most_22_percent_are_faulty_where_power_is_earned() -> None:
    some = 0
    for seed in range(200):
        scenario = generate(seed, "full", sets=True)
        faulty = len(scenario.liars) + len(scenario.dead)
        assert scenario.stakes
        assert 100 * faulty <= FAULTY_PERCENT_MAX * len(scenario.powers)
        assert not faulty or 3 * scenario.epoch_ms > scenario.heal_ms
        some += faulty > 0
    assert some > 30


def test_a_scenario_with_stakes_says_so() -> None:
    assert "power follows from stakes and from how validators do their duties" in in_words(staked())
