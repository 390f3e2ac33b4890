"""Private loans on a real validator, in a crash."""

import json

import pytest

from tests.devnet.scenarios import says

pytestmark = pytest.mark.cluster

LOANS = 2


async def test_a_crash_is_liquidated_in_rounds(outcry_clusters, tmp_path):
    cluster, file = outcry_clusters(validators=1, traders=0), tmp_path / "crash.json"
    words = "--loans", LOANS, "--fall", 60, "--seconds", 4, "--json", file
    said = await says(cluster, "crash", *words)
    assert said.endswith("All money is there.\n")
    rounds = json.loads(file.read_text())["loans"]["rounds"]
    assert sum(one["positions"] for one in rounds) == LOANS
    assert {one["finder"] for one in rounds} == {"v0"}
