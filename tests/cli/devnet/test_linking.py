"""`outcry devnet linking` as somebody at a terminal meets it."""

import json
from pathlib import Path

import pytest

from tests.client.notes.shared import _net, _shared_pool  # noqa: F401


def test_it_prints_a_table_and_writes_what_it_saw(outcry):
    done = outcry("devnet", "linking", "--people", "14", "--seed", "3", "--json", "found.json")
    written = json.loads(Path("found.json").read_bytes())
    assert done.code == 0, done.err
    assert "a round part, days later" in done.out
    assert (written["people"], written["seed"], written["rows"][0]["found_out"]) == (14, 3, 1)


@pytest.mark.parametrize("words", ["--people 6", "--seed -1", "--json /", "--node ,"])
def test_wrong_use_is_refused(outcry, words):
    assert outcry("devnet", "linking", *words.split()).code == 2


def test_it_observes_a_running_network(net, outcry, monkeypatch):
    monkeypatch.setenv("OUTCRY_NODE", net.urls[0])
    net.trader().save("outcry-wallet.json", "secret", light=True)
    observe = "devnet", "linking", "--node", net.urls[0]
    assert outcry("private", "shield", "100", "USD").code == 0
    assert "no withdrawal yet" in outcry(*observe).out

    assert outcry("private", "withdraw", "all", "USD", "--to", "0x" + "11" * 20, "--yes").code == 0
    assert "an equal amount" in outcry(*observe, "--json", "found.json").out
    assert json.loads(Path("found.json").read_bytes())["rows"][0]["singled_out"] == 1
