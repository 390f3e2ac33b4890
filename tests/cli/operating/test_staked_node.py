"""The operator's commands against a real node that agrees alone, on a real chain."""

from collections.abc import Callable
from typing import Any

import pytest

from tests.client.single_node import SingleNode

Outcry = Callable[..., Any]


@pytest.mark.long
def test_the_only_validator_of_a_network_is_shown_with_its_score(
    trade: Outcry, network: SingleNode
) -> None:
    network.local.advance(20)
    found = trade("validator", "status", "--json")
    (alice,) = found["in_force"]
    assert (alice["name"], alice["status"], alice["place"]) == ("alice", "voting", 0)
    assert alice["power"] == found["power_total"]
    assert found["stake_token"] == "BTC"
    score = trade("score", "alice", "--json")
    duties = {item["name"]: item for item in score["duties"]}
    assert duties["vote"]["chances"] > 0
    assert score["last"] <= trade("status", "--json")["height"]
    assert "alice" in trade("score", "alice", "--explain").out
    assert trade("evidence", "list", "--json") == {"proofs": []}
