"""Schemathesis finds no server error in the OpenAPI or GraphQL of a node that has traded."""

import json
import os
import random
import subprocess
from pathlib import Path

import httpx
import pytest

from outcry.client.synchronous import Trader
from outcry.node.telemetry import pulse
from outcry.testing import local_node
from tests.loopback import loopback_only
from tests.node.api.access.patience import REQUEST_S_MAX, be_patient
from tests.sizes import sample, sized

pytestmark = [pytest.mark.process, pytest.mark.extras("schemathesis")]

PYTHON = Path(__file__).parents[4] / ".extras" / "schemathesis" / "bin" / "python"
OPENAPI = "/v1/openapi.json"
CHECKS = {OPENAPI: "not_a_server_error", "/v1/graphql": "no_field_fails"}
OPTIONS = [
    f"--phases={sized('fuzzing', 'coverage,fuzzing')}",
    f"--max-examples={sized(3, 15)}",
    f"--request-timeout={REQUEST_S_MAX}",
    f"--wait-for-schema={REQUEST_S_MAX}",  # each attempt has only 10 s
    "--generation-database=none",
    "--suppress-health-check=all",  # they go by the clock
    "--warnings=off",
    "--no-shrink",
    "--no-color",
]


@pytest.fixture(scope="module")
def node():
    """A node whose clock runs, for signed proofs, and which a busy machine cannot make fail."""
    with pytest.MonkeyPatch.context() as patch:
        be_patient(patch)
        patch.setattr(pulse, "STALLED_S_MIN", REQUEST_S_MAX)
        with local_node(vault=True, realtime=True) as node:
            yield node


@pytest.fixture(scope="module")
def known(node):
    """Values of parameters that lead to orders, trades and positions."""
    wallets = [node.wallet(USD=10_000, XOM=1_000) for _ in range(2)]
    for wallet, side in zip(wallets, ("sell", "buy"), strict=True):
        with Trader.connect(node.url, wallet) as trader:
            trader.confirm(trader.authorize())
            trader.confirm(trader.perpetuals.add_margin("USD", 5_000))
            trader.confirm(getattr(trader, side)("BTC-PERP", "0.1", 60_000))
            trader.confirm(getattr(trader, side)("XOM-USD", 100 if side == "sell" else 50, 1))
    node.advance(10)
    addresses, markets = [wallet.address for wallet in wallets], ["XOM-USD", "BTC-PERP"]
    return {
        **dict.fromkeys(["address", "account", "accounts"], addresses),
        **dict.fromkeys(["symbol", "market", "room"], markets),
        "reference": ["USD", "XOM"],
        "who": [node.genesis.validators[0].name],
    }


def sampled_routes(node):
    """Options that limit a run to some routes. `make fuzz` has no limit."""
    document = httpx.get(node.url + OPENAPI, trust_env=False, timeout=REQUEST_S_MAX).json()
    return sized([f"--include-path={path}" for path in sample(document["paths"], 10)], [])


@pytest.mark.parametrize("path", sized([OPENAPI], CHECKS))
def test_schemathesis_finds_no_server_error(node, known, tmp_path, path):
    environment = {
        "PATH": os.environ["PATH"],
        "PYTHONHASHSEED": "0",
        "SCHEMATHESIS_HOOKS": str(Path(__file__).with_name("fuzzing_hooks.py")),
        "KNOWN_VALUES": json.dumps(known),
    }
    options = f"--checks={CHECKS[path]}", f"--seed={random.getrandbits(32)}", *OPTIONS
    run = "run", node.url + path, *options, *sampled_routes(node)
    with loopback_only(node.url) as namespace:
        command = namespace.command(PYTHON, PYTHON.with_name("schemathesis"), *run)
        assert subprocess.run(command, cwd=tmp_path, env=environment, check=False).returncode == 0
    assert "request_failed" not in node.log.read_text()
