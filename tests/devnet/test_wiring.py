"""How many processes the validators of a development network get."""

from types import SimpleNamespace

import pytest

from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import ProcessesInvalid
from outcry.devnet.wiring import DIRECT, PROCESSES_VARIABLE, _is_one_process

NODE = SimpleNamespace(name="v0")
FOUR = SimpleNamespace(nodes=[NODE] * 4)


@pytest.mark.parametrize(
    ("cores", "forced", "is_one"), [(7, "", True), (8, "", False), (2, "2", False), (8, "1", True)]
)
def test_a_second_process_needs_a_core_unless_it_is_forced(monkeypatch, cores, forced, is_one):
    monkeypatch.setattr("os.cpu_count", lambda: cores)
    monkeypatch.setenv(PROCESSES_VARIABLE, forced)
    assert _is_one_process(FOUR, NODE, DIRECT) is is_one


def test_another_number_of_processes_is_refused(monkeypatch):
    monkeypatch.setenv(PROCESSES_VARIABLE, "3")
    with pytest.raises(ProcessesInvalid):
        _is_one_process(FOUR, NODE, DIRECT)


def test_the_number_is_refused_before_a_network_is_created(monkeypatch, tmp_path):
    monkeypatch.setenv(PROCESSES_VARIABLE, "3")
    monkeypatch.setattr(Cluster, "_create", lambda *_: pytest.fail("it was created"))
    with pytest.raises(ProcessesInvalid):
        Cluster(tmp_path).up(None)
