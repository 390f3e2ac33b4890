"""`outcry file`: put, share, get and remove, against a real validator."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.client.single_node import SingleNode

DAY_MS = 86_400_000


@pytest.mark.long
def test_a_file_is_shared_in_a_room(
    network: SingleNode, trade: Callable[..., Any], make_wallet: Callable[[str], str]
) -> None:
    alice = ("--wallet", make_wallet("alice"))
    trade("wallet", "deposit", "1", "USD", *alice)
    Path("notes.txt").write_text("buy low")

    kept = trade("file", "put", "notes.txt", "--name", "plan", *alice, "--json")
    assert (kept["name"], kept["size"]) == ("plan", 7)
    cid = kept["cid"]
    assert f"see /ipfs/{cid}" in trade("file", "put", "notes.txt", *alice).out
    assert {item["name"] for item in trade("file", "list", *alice, "--json")["files"]} == {
        "notes.txt",
        "plan",
    }
    assert "14 bytes of 1 GB" in trade("file", "list", *alice).out

    trade("chat", "say", "BTC-USD", f"see /ipfs/{cid}", *alice)
    assert f"outcry file get {cid}" in trade("chat", "history", "BTC-USD").out
    assert trade("file", "get", cid, "--output", "got", "--json")["size"] == 7
    assert Path("got").read_text() == "buy low"
    assert "exists" in trade("file", "get", cid, "--output", "got", code=2).err
    assert "CID" in trade("file", "get", "nothing", code=2).err

    assert "2 of accounts" in trade("storage", "stat", "--config", str(network.config)).out
    assert trade("file", "remove", cid, *alice, "--json") == {"cid": cid}
    assert "E404" in trade("file", "remove", cid, *alice, code=1).err
    assert trade("file", "list", *alice, "--json")["files"] == []


@pytest.mark.long
def test_validators_keep_a_file_for_longer_each_time_it_is_asked_for(
    network: SingleNode, trade: Callable[..., Any], make_wallet: Callable[[str], str]
) -> None:
    alice = ("--wallet", make_wallet("alice"))
    trade("wallet", "deposit", "1", "USD", *alice)
    Path("plan.txt").write_text("hold")

    put = ("file", "put", "plan.txt", "--lease", "30d", *alice)
    first = trade(*put, "--json")
    cid, lease = first["cid"], first["lease"]
    assert (lease["cid"], lease["size"], lease["is_free"]) == (cid, 4, True)
    assert "leased until 20" in trade(*put).out
    (longer,) = trade("file", "leases", *alice, "--json")["leases"]
    assert longer["until_ms"] - lease["until_ms"] == 30 * DAY_MS
    shown = trade("file", "leases", *alice).out
    assert "4 bytes of 1.07 GB free space used; with --pay, a GB costs $2 for 30 days" in shown
    assert cid in shown

    trade("file", "remove", cid, *alice)
    assert len(trade("file", "leases", *alice, "--json")["leases"]) == 1, "it has its own time"
    assert "no longer store" in trade("file", "end-lease", cid, *alice).out
    assert trade("file", "leases", *alice, "--json")["leases"] == []
    assert "E271" in trade("file", "end-lease", cid, *alice, code=1).err

    Path("empty").touch()
    assert "E270" in trade("file", "put", "empty", "--lease", "1h", *alice, code=1).err
    (empty,) = trade("file", "list", *alice, "--json")["files"]
    trade("file", "remove", empty["cid"], *alice)
    assert "not a duration" in trade("file", "put", "empty", "--lease", "soon", *alice, code=2).err
    assert (
        "that validators must keep" in trade("storage", "stat", "--config", str(network.config)).out
    )
