"""Processes that start often do not wait for libraries that they do not use."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.process

STEP_TIMEOUT_S = 60


@pytest.mark.parametrize(
    ("module", "unneeded"),
    [
        ("outcry", {"outcry.client", "trio"}),
        ("outcry.client", {"eth_account", "web3", "libp2p", "starlette", "apsw", "vodozemac"}),
        (
            "outcry.devnet.cluster",
            {"eth_account", "web3", "libp2p", "outcry.consensus", "outcry.exchange"},
        ),
        ("outcry.node.keys", {"eth_account", "web3", "libp2p", "outcry.consensus"}),
        ("outcry.node.process", {"eth_account", "web3"}),  # `node.node` imports them once it votes
        ("outcry.settlement.evm", {"web3"}),
        ("outcry.chat", {"vodozemac"}),
    ],
)
def test_a_process_does_without(module: str, unneeded: set[str]) -> None:
    done = subprocess.run(
        [sys.executable, "-c", f"import {module}, sys; print(*sys.modules)"],
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=True,
    )
    loaded = set(done.stdout.split())
    assert module in loaded
    assert loaded & unneeded == set()
