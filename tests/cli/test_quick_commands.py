"""Commands that only ask a node load no more than that takes."""

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.sizes import sample
from tests.still_node import still_node

STEP_TIMEOUT_S = 60
Outcry = Callable[..., Any]
SLOW = {"trio", "httpx", "asyncio", "pydantic", "structlog", "cryptography", "web3"}
SIGNING = {"eth_hash", "sha3", "Crypto", "coincurve", "cbor2", "eth_account"}
OTHERS = {f"outcry.cli.{name}" for name in ("order", "wallet.commands", "chat", "devnet")}
OTHERS |= {f"outcry.features.{name}.cli" for name in ("staking", "loans", "notes", "rooms")}
PROGRAM = """
import sys
from outcry.cli.main import main
try:
    main()
except SystemExit as stop:
    assert not stop.code
print("LOADED", *sys.modules)
"""
ANSWERS = {
    "/v1/markets/BTC-USD/book": {
        "market": "BTC-USD",
        "height": 7,
        "sequence": 1,
        "checksum": 0,
        "bids": [[100, 5]],
        "asks": [[101, 5]],
    },
    "/v1/markets/BTC-USD/trades": {"market": "BTC-USD", "trades": []},
    "/v1/markets/BTC-USD/candles": {"market": "BTC-USD", "interval": "1m", "candles": []},
    "/v1/markets/statistics": {"statistics": []},
}


def printed_and_loaded(folder: Path, *words: str) -> tuple[str, set[str]]:
    """What a command prints that ends with 0, and the modules that its process imported."""
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, *words],
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    printed, _, loaded = done.stdout.partition("LOADED")
    return printed, set(loaded.split())


QUICK_COMMANDS = [
    ("book BTC-USD --depth 5", "BTC-USD at height 7"),
    ("trades BTC-USD --limit 5", "price"),
    ("market list", "price step"),
    ("market statistics", "last 24 hours"),
    ("market candles BTC-USD", "BTC-USD 1m"),
    ("fees rates BTC-USD", "taker %"),
    ("status", "takes orders"),
]


@pytest.mark.parametrize(("command", "said"), sample(QUICK_COMMANDS, 2))
@pytest.mark.process
def test_a_command_that_asks_a_node_loads_no_event_loop_and_nothing_that_signs(
    tmp_path: Path, command: str, said: str
) -> None:
    with still_node(ANSWERS) as node:
        printed, loaded = printed_and_loaded(tmp_path, *command.split(), "--node", node.url)
    assert said in printed
    assert "outcry.client.viewer" in loaded
    unneeded = SLOW | OTHERS | (SIGNING if command != "status" else set())  # it shows an address
    assert loaded & unneeded == set()


def test_a_node_that_refuses_is_asked_by_the_whole_client_which_says_why(outcry: Outcry) -> None:
    with still_node({}) as node:
        done = outcry("book", "BTC-USD", "--node", node.url)
    assert done.code == 1
    assert "error E404: nothing here\n  next: look elsewhere" in done.err


def test_the_next_node_answers_for_one_that_is_gone(outcry: Outcry) -> None:
    with still_node(ANSWERS) as node:
        done = outcry("book", "BTC-USD", "--node", f"http://127.0.0.1:9,{node.url}")
    assert (done.code, done.err) == (0, "")


@pytest.mark.parametrize("market", ["btc/usd", "BTC_USD", "btcusd"])
def test_a_market_may_be_written_as_elsewhere(outcry: Outcry, market: str) -> None:
    with still_node(ANSWERS) as node:
        for command in (["book"], ["trades"], ["fees", "rates"], ["market", "candles"]):
            assert outcry(*command, market, "--node", node.url).code == 0, command
