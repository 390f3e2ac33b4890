"""The command that runs histories and replays their findings."""

import pytest

from outcry.node.api.channels import account_events
from tests.all_features.__main__ import main
from tests.all_features.findings import Outcome
from tests.all_features.search import search


@pytest.mark.long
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
