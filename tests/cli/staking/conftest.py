"""The command on a local node, with a file for each wallet."""

import json

import pytest


@pytest.fixture
def run(outcry, node, monkeypatch):
    """Run a line against `node`. Return its JSON, or else all that it has printed."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    monkeypatch.setenv("COLUMNS", "160")

    def run_line(line, code=0):
        done = outcry(*line.split())
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in line and not code else done.out + done.err

    return run_line


@pytest.fixture
def wallet(node, run):  # noqa: ARG001  # `run` changes into the test's folder
    """The default wallet, with 5,000 XOM in the exchange."""
    made = node.wallet(XOM=5_000)
    made.save("outcry-wallet.json", "secret", light=True)
    return made
