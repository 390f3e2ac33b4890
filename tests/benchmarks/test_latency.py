"""The benchmark of faulty leaders runs."""

import re

import pytest

from benchmarks.network.latency import main
from outcry.consensus import Timing


@pytest.mark.long
def test_a_dead_leader_costs_time_but_much_less_than_a_timeout(capsys):
    main(["--case", "region", "--case", "one-dead", "--voters", "4", "--seconds", "2"])
    healthy_ms, dead_ms = map(int, re.findall(r"final: mean +(\d+)", capsys.readouterr().out))
    assert 0 < healthy_ms < dead_ms < Timing().round_timeout_ms / 10
