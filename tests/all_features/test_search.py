"""The command that searches histories."""

import pytest

from tests.all_features.__main__ import main
from tests.all_features.findings import Outcome
from tests.all_features.search import search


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
