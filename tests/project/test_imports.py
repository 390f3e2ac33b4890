"""Processes that start often do not wait for libraries that they do not use."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
import trio

from outcry import Trader, Wallet
from outcry.devnet import Cluster, Plan
from outcry.devnet.wiring import Wiring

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
        ("outcry.node.api.server", {"graphql"}),
        ("outcry.node.api.graphql.worker", {"outcry.exchange", "libp2p", "starlette"}),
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


def test_declarations_load_nothing_of_their_features() -> None:
    program = (
        "from outcry.features.parts import Part; Part.declared(); import sys; print(*sys.modules)"
    )
    done = subprocess.run(
        [sys.executable, "-c", program],
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=True,
    )
    loaded = [name for name in done.stdout.split() if name.startswith("outcry.")]
    expected = r"outcry\.(features(\.\w+(\.declaration)?|\.parts\.\w+)?|primitives.*)"
    assert "outcry.features.loans.declaration" in loaded
    assert [name for name in loaded if not re.fullmatch(expected, name)] == []


@pytest.mark.cluster
async def test_a_running_node_imports_neither_py_evm_nor_eth_tester(tmp_path: Path) -> None:
    with Cluster(tmp_path) as cluster:
        cluster.prepare(Plan(validators=1, traders=1, insurance_usd=0))
        cluster.rewire(Wiring(commands={"v0": ["env", "PYTHONPROFILEIMPORTTIME=1"]}))
        cluster.start_nodes()
        state = cluster.state
        wallet = Wallet.from_hex(state.traders[0].evm_secret)
        with trio.fail_after(2 * STEP_TIMEOUT_S):
            async with Trader.connect(state.nodes[0].api, wallet, evm=state.evm) as trader:
                await trader.wait_credited(await trader.deposit("USD", "100"))
        log = cluster.layout.node_log("v0").read_text()
    loaded = set(re.findall(r"^import time:.*\| +(\w+)", log, re.MULTILINE))
    assert {"libp2p", "web3"} <= loaded
    assert loaded & {"eth", "eth_tester"} == set()
