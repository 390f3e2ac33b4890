"""Real validators under sealed load, whose processes are killed and whose power is cut."""

import random
from dataclasses import replace

import msgspec
import pytest
import trio

from outcry.cli.devnet.chaos import judge
from outcry.devnet.check import Finding
from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import ChaosFailed
from outcry.devnet.lab.chaos import ChaosPlan, run, run_chaos
from outcry.devnet.lab.chaos.schedule import PROCESS_KINDS, Kind, Schedule, Step
from outcry.devnet.plan import Plan
from outcry.devnet.processes import wait_until
from outcry.devnet.wiring import PROCESSES_VARIABLE
from tests.devnet.patience import ENDLESS_EPOCH_MS, patient_chaos
from tests.power.cuts import discard_unflushed, logging_writes, needs_linux
from tests.sizes import sized

pytestmark = [needs_linux, pytest.mark.cluster, pytest.mark.long]

NAMES = sized(("v0", "v1"), ("v0", "v1", "v2", "v3"))
EPOCH_MS = sized(ENDLESS_EPOCH_MS, 10_000)
CYCLES = sized(1, 4)
CYCLE_S = sized(6, 45)


class LosingPower(Cluster):
    """A cluster whose blackouts are power cuts; `discarded` counts the lost writes of each."""

    def __init__(self, folder):
        super().__init__(folder / "state")
        self._commands = dict.fromkeys(NAMES, logging_writes(folder))
        self.discarded = []

    def rewire(self, wiring):
        super().rewire(replace(wiring, commands=self._commands))

    def kill_at_once(self, names):
        wait_until(self._pause_if_unflushed, self.is_running, "a write", self.log("v0"), 60_000)
        super().kill_at_once(names)
        self.discarded.append(discard_unflushed(self.layout.root))

    def _pause_if_unflushed(self):
        """A cut just after all have flushed would discard nothing."""
        for name in NAMES:
            self.pause(name)
        if any(self.layout.root.rglob("index.db-wal.undo")):
            return True
        for name in NAMES:
            self.resume(name)
        return False


def kills_and_cuts(seed, seconds, *_, **__):
    """A schedule: a power cut. At full size, each process of a validator is killed between two."""
    rng, steps = random.Random(seed), []
    for cycle in range(CYCLES):
        at_s, victim = cycle * CYCLE_S + rng.uniform(1, 3), rng.choice(NAMES)
        cut = Step(Kind.BLACKOUT, NAMES, at_s, at_s)
        kills = [Step(kind, (victim,), at_s, at_s) for kind in PROCESS_KINDS]
        steps += sized([cut], [cut, *kills, cut])
    return Schedule(seed, seconds, 1, 2, tuple(steps))


@pytest.fixture(scope="module")
def chaos(tmp_path_factory):
    """The report of a run, and how many writes each of its power cuts has discarded."""
    rate = sized(5, 50)
    plan = ChaosPlan(CYCLES * CYCLE_S / 60, rate=rate, accounts=rate, each_process=True)
    size = Plan(validators=len(NAMES), traders=0, epoch_ms=EPOCH_MS)
    with pytest.MonkeyPatch.context() as patch, patient_chaos():
        patch.setenv(PROCESSES_VARIABLE, "2")
        patch.setattr(run, "make_schedule", kills_and_cuts)
        with LosingPower(tmp_path_factory.mktemp("power")) as cluster:
            return run_chaos(cluster, size, plan, print, trio.run), cluster.discarded


def test_nothing_that_was_told_is_lost_and_nothing_is_signed_twice(chaos):
    report, discarded = chaos
    assert [item for item in report.findings if not item.holds] == []
    assert (report.whole, report.lost) == (True, 0)
    assert len(report.done) == len(report.schedule.steps)
    assert report.executed >= report.orders.receipts > 0
    assert any(discarded)


def test_a_wrong_finding_is_told_with_the_place_of_the_logs(chaos):
    report, _ = chaos
    wrong = msgspec.structs.replace(report, findings=[Finding("v1 has all orders", False, "none")])
    with pytest.raises(ChaosFailed, match=r"v1 has all orders .*node\.log.*--seed 1"):
        judge(wrong)
