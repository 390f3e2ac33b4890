"""The command, and the same outcomes in other processes and on a Dask cluster."""

import json
from pathlib import Path

import pytest

from outcry.node.api.channels import account_events
from tests.all_features.__main__ import main
from tests.all_features.findings import Outcome
from tests.all_features.search import run_seed, search
from tests.devnet.lab.simulation.test_dask import DaskCluster

ROOT = Path(__file__).parents[2]


@pytest.mark.long
def test_the_command_stops_after_its_blocks_and_writes_its_report(tmp_path, capsys):
    assert main(["--seeds", "3:", "--blocks", "1", "--json", str(tmp_path / "report")]) == 0
    report = json.loads((tmp_path / "report").read_text())
    assert (report["histories"], report["findings"]) == (1, [])
    assert f"1 histories, {report['blocks']} blocks" in capsys.readouterr().out


def test_a_finding_is_one_line_with_the_command_that_replays_it(monkeypatch, capsys):
    monkeypatch.setattr(account_events, "notify", lambda *_: 1 / 0)
    assert main(["--seeds", "3:5"]) == 1
    _, line, _ = capsys.readouterr().out.splitlines()
    assert main(line.partition("#")[0].split()[3:]) == 1
    again = capsys.readouterr().out
    assert again.startswith(f"{line}\nTraceback")


def test_an_interrupted_search_reports_what_it_has_done():
    def interrupt(_outcome):
        raise KeyboardInterrupt

    assert search(range(3, 9), run=Outcome, progress=interrupt).histories == 1


@pytest.mark.parametrize(
    "words",
    [
        "--seeds 5:5",
        "--seeds x",
        "--blocks 0",
        "--minutes nan",
        "--workers 0",
        "--profit --circuit",
        "--json .",
        "--json no/file",
    ],
)
def test_wrong_options_are_refused(words):
    with pytest.raises(SystemExit, match="2"):
        main(words.split())


@pytest.fixture(scope="module")
def outcome_here():
    return run_seed(0)


@pytest.mark.long
def test_other_processes_give_the_same_outcomes(outcome_here):
    outcomes = []
    search([0], workers=2, progress=outcomes.append)
    assert outcomes == [outcome_here]


@pytest.mark.process
@pytest.mark.xdist_group("dask")
def test_a_dask_cluster_gives_the_same_outcomes(outcome_here, tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    cluster, outcomes = DaskCluster(tmp_path), []
    try:
        cluster.start_scheduler()
        cluster.start_worker()
        search([0], dask=cluster.address, progress=outcomes.append)
    finally:
        cluster.close()
    assert outcomes == [outcome_here]
