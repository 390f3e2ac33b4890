"""The operator's commands against a real node that agrees alone, on a real chain."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from outcry.client import Wallet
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


@pytest.mark.long
def test_who_joins_by_mistake_leaves_before_the_election_and_is_told_when_the_stake_is_back(
    trade: Outcry, network: SingleNode
) -> None:
    trade("wallet", "new", "--light")
    network.bank.fund(Wallet.load("outcry-wallet.json", "secret"), 10**9)
    words = ["--name", "bob", "--dir", "bob", "--light", "--evm", network.bank.url]
    trade("validator", "init", *words, "--network", network.url, "--p2p", "127.0.0.1:4123")
    assert Path("bob/genesis.json").exists()
    join = ["validator", "join", "--config", "bob/node.toml", "--elsewhere", "--stake"]
    assert "E108" in trade(*join, "2", code=1).err
    trade("wallet", "deposit", "3", "BTC")
    assert "E223" in trade(*join, "0.5", code=1).err
    assert "E105" in trade(*join, "300", code=1).err
    done = trade(*join, "2", "--json")
    assert done["state"] in {"executed", "committed"}
    bob = trade("validator", "status", "bob", "--json")
    assert bob["status"] in {"candidate", "entering"}
    assert bob["keys"]["address"].startswith("/ip4/127.0.0.1/tcp/4123/p2p/")
    left = trade("validator", "leave", "--json")
    assert left["state"] in {"executed", "committed"}
    if bob["status"] == "candidate":
        gone = trade("validator", "status", "bob", "--json")
        assert (gone["status"], gone["place"]) == ("leaving", None)
        assert "when the next epoch begins" in trade("validator", "status", "bob").out
