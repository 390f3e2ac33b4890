"""Private loans on real validators, in a crash."""

import json

import pytest

from tests.devnet.scenarios import says

pytestmark = pytest.mark.cluster

LOANS = 2


async def test_a_crash_is_liquidated_in_rounds_although_their_first_liquidator_is_killed(
    outcry_cluster, tmp_path
):
    file = tmp_path / "crash.json"
    words = "--loans", LOANS, "--fall", 60, "--seconds", 4, "--json", file
    try:
        said = await says(outcry_cluster, "crash", *words)
    finally:
        outcry_cluster.refresh()  # the command has restarted a validator
    assert said.endswith("All money is there.\n")
    loans = json.loads(file.read_text())["loans"]
    assert sum(one["positions"] for one in loans["rounds"]) == LOANS
    assert loans["killed"] not in {one["finder"] for one in loans["rounds"]} | {None}
    assert outcry_cluster.stopped() == []
