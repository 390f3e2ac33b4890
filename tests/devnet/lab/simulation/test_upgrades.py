"""Validators get a newer program one after the other, and the network goes on as one."""

from collections import defaultdict
from functools import partial

import msgspec
import pytest

from outcry.consensus import Broadcast, Kind
from outcry.consensus.upgrades import first_unknown
from outcry.devnet.lab.simulation.full.fleet import TRADERS
from outcry.devnet.lab.simulation.node import ProcessEnded
from outcry.node.execution import executor
from outcry.node.execution.executor import Execution
from outcry.node.upgrade.versions import KNOWN, check_known
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.lab.simulation.test_full_node import Cluster
from tests.sizes import sized

pytestmark = pytest.mark.long

EPOCH_MS = 600
LONG_EPOCH_MS = 1_400  # a shorter one has too few blocks to jail anybody
NEXT = PROTOCOL_VERSION + 1
TWO, THREE = b"\x02" * 32, b"\x03" * 32  # the digests of their rules
SIGNED = {int(Kind.VOTE), int(Kind.TIMEOUT), int(Kind.LINK), int(Kind.CHECKPOINT)}


class Upgraded(Cluster):
    """Validators whose programs each run one version, and hand over to an installed successor.

    It notes with which message each validator signs in which epoch, and why processes end.
    """

    def __init__(self, monkeypatch, count=5, epoch_ms=EPOCH_MS, **options):
        self.ended, self.spoke_in = {}, defaultdict(int)
        self._running = defaultdict(lambda: KNOWN)
        super().__init__(count, epoch_ms=epoch_ms, **options)
        self._installed = [KNOWN] * count
        monkeypatch.setattr(executor, "check_known", self._check_known)
        for node in self.nodes:
            node._look_ahead = partial(self._look_ahead, node)

    def _check_known(self, upgrades, _known, epoch):
        """This and `_look_ahead` give each node its own rules: a real process has only one."""
        for node in self.nodes:
            if node._execution is not None and node._execution.upgrades is upgrades:
                check_known(upgrades, self._running[node.index], epoch)

    def _look_ahead(self, node, replica):
        if (epoch := self._upgrade_epoch(node)) is not None:
            replica.silent_from(epoch)

    def _upgrade_epoch(self, node):
        found = first_unknown(node._execution.upgrades.starts, self._running[node.index])
        return None if found is None else found[1]

    def _has_finished(self, node):
        """Whether a program has stopped, or executed the last block of its version."""
        if node.replica is None:
            return node.index in self.ended
        start = node.replica.epoch_start
        return start and (start.epoch, start.height) == (self._upgrade_epoch(node), node.height)

    def run_for(self, ms):
        for _ in range(ms // 50):
            try:
                super().run_for(50)
            except ProcessEnded as ended:
                down = {node.index for node in self.nodes if node.replica is None}
                self.ended |= dict.fromkeys(down - self.ended.keys(), str(ended))
            for node in self.nodes:
                if node.known != self._running[node.index] and self._has_finished(node):
                    self._running[node.index] = node.known
                    self._start(node)

    def carry_out(self, node, out):
        for effect in out.effects:
            if isinstance(effect, Broadcast) and int(effect.kind) in SIGNED:
                epoch = msgspec.msgpack.decode(effect.payload)[0]
                self.spoke_in[node.index] = max(epoch, self.spoke_in[node.index])
        super().carry_out(node, out)

    def upgrade(self, index, *rules):
        """Install the releases with these later rules, and start the validator again."""
        self._installed[index] = (*KNOWN, *rules)
        self._start(self.nodes[index])

    def _start(self, node):
        index = node.index
        if node.replica is not None:
            node.stop()
        node.known = self._installed[index][: len(self._running[index]) + 1]
        self.ended.pop(index, None)
        self.restart(node)

    def epoch(self):
        return self.nodes[0].replica.committee.epoch

    def upgrades(self, index=0):
        return self.nodes[index]._execution.upgrades


@pytest.fixture
def upgraded(monkeypatch):
    return partial(Upgraded, monkeypatch)


@pytest.fixture(autouse=True)
def versions(monkeypatch):
    """By height, all versions by which anybody has executed its block; they change no rule."""
    found, apply = defaultdict(set), Execution._apply

    def noted(self, block, *given):
        found[block.height].add(self.upgrades.version)
        return apply(self, block, *given)

    monkeypatch.setattr(Execution, "_apply", noted)
    return found


@pytest.mark.parametrize("staking", sized([True], [False, True]))
def test_validators_are_upgraded_one_by_one_and_none_executes_by_other_rules(
    upgraded, versions, staking
):
    cluster = upgraded(staking=staking)
    cluster.run_for(400)
    for index in range(5):
        cluster.upgrade(index, TWO)
        cluster.trade(TRADERS * index, TRADERS * (index + 1), to=index)
        cluster.run_for(250)
    cluster.run_until(lambda: cluster.upgrades().version == NEXT)
    cluster.run_until(lambda: cluster.executed() == 5 * TRADERS)
    cluster.assert_equal()
    assert cluster.ended == {}
    assert all(len(used) == 1 for used in versions.values())
    used = [versions[height].copy().pop() for height in sorted(versions)]
    assert used == sorted(used)
    assert set(used) == {PROTOCOL_VERSION, NEXT}


def test_who_is_late_stops_before_the_version_and_goes_on_once_upgraded(upgraded, versions):
    cluster = upgraded()
    for index in range(4):
        cluster.upgrade(index, TWO)
    cluster.run_until(lambda: cluster.upgrades().version == NEXT)
    start = cluster.upgrades().starts[-1].epoch
    cluster.run_until(lambda: 4 in cluster.ended)
    assert "E438" in cluster.ended[4]
    assert f"install a release that knows version {NEXT}" in cluster.ended[4]
    assert cluster.spoke_in[4] == start - 1
    late, others = cluster.nodes[4], cluster.nodes[:4]
    assert versions[late.height] == {PROTOCOL_VERSION}
    assert versions[late.height + 1] == {NEXT}

    stopped_at = cluster.spoke_in[4], late.height
    cluster.upgrade(4)  # the old program starts again, signs nothing, and stops again
    cluster.run_until(lambda: 4 in cluster.ended)
    assert (cluster.spoke_in[4], late.height) == stopped_at

    height = max(node.height for node in others)
    cluster.upgrade(4, TWO)
    cluster.run_until(lambda: late.height > height and cluster.spoke_in[4] > start)
    cluster.assert_equal()
    assert all(len(used) == 1 for used in versions.values())


def test_programs_that_mean_other_rules_by_a_number_do_not_go_there(upgraded):
    cluster = upgraded()
    for index in range(5):
        cluster.upgrade(index, TWO if index < 3 else THREE)
    epoch = cluster.epoch()
    cluster.run_until(lambda: cluster.epoch() > epoch + 3)
    assert len(cluster.upgrades().starts) == len(KNOWN)
    assert cluster.upgrades().following.power == 3


@pytest.mark.parametrize(("is_upgraded", "slashed"), [(False, False), (True, True)])
def test_who_stopped_for_lack_of_an_upgrade_is_jailed_but_keeps_its_stake(
    upgraded, is_upgraded, slashed
):
    cluster = upgraded(staking=True, epoch_ms=LONG_EPOCH_MS)
    for index in range(5):
        cluster.upgrade(index, *[TWO] * (index < 4 or is_upgraded))
    cluster.run_until(lambda: cluster.upgrades().version == NEXT)
    if is_upgraded:
        cluster.nodes[4].crash()
    staking = cluster.nodes[0].exchange.staking
    (operator,) = (one.operator for one in staking.registrations() if one.name == "v4")
    stake = staking.registration(operator).stake
    cluster.run_until(lambda: staking.registration(operator).jailed, ms=60_000)
    assert (staking.registration(operator).stake < stake) == slashed
