"""A node's process changes over to its next keys, also when it was killed while it did."""

import json
import os
import signal
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.exchange import admit
from outcry.exchange.envelope import seal_envelope
from outcry.node.config import load_config
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import load_keys, save_keys, take_unused_note
from outcry.node.opening import open_node
from outcry.node.validators.rotation import Rotation, RotationFiles
from outcry.storage import Journal
from tests.node.alone import CONFIG, genesis_of
from tests.node.api.api_people import Trader, buy
from tests.node.validators.rotating import (
    HEIR,
    LIMIT,
    NEW,
    OLD,
    ONCE,
    OWNER,
    PATIENCE_S,
    SCRYPT_N,
    SECRET,
    STEPS,
    killed_after,
)

ROOT = Path(__file__).resolve().parents[3]


@pytest.fixture
def node_files(tmp_path: Path) -> RotationFiles:
    """A validator whose next keys are in force from the beginning; it has signed nothing."""
    files = RotationFiles(tmp_path / "keys.json", tmp_path / "data" / "journal.db", LIMIT)
    save_keys(files.keystore, OLD, SECRET, scrypt_n=SCRYPT_N)
    save_keys(files.following, NEW, SECRET, scrypt_n=SCRYPT_N)
    save_genesis(tmp_path / "genesis.json", genesis_of(NEW))
    (tmp_path / "node.toml").write_text(CONFIG)
    return files


@contextmanager
def running(files: RotationFiles) -> Iterator["subprocess.Popen[str]"]:
    """A node's process, which in the end stops when it is told to."""
    child = subprocess.Popen(
        [sys.executable, "-m", "outcry.node", str(files.keystore.with_name("node.toml"))],
        cwd=ROOT,
        env={**os.environ, "OUTCRY_PASSPHRASE": SECRET},
        stdout=subprocess.PIPE,
        text=True,
    )
    patience = threading.Timer(3 * PATIENCE_S, child.kill)  # then its log ends
    patience.start()
    try:
        yield child
    finally:
        patience.cancel()
        child.send_signal(signal.SIGTERM)
        child.communicate(timeout=PATIENCE_S)
    assert child.returncode == 0


@pytest.mark.process
def test_a_node_whose_next_keys_are_in_force_opens_again_with_them_and_signs(
    node_files: RotationFiles,
) -> None:
    with running(node_files) as child:
        # A slow machine changes over before the node with the old keys has served anybody.
        served = [line["api"] for line in _until(child, "keys_rotated") if line["event"] == "ready"]
        api = _next_line(child, "ready")["api"]
        assert served in ([], [api]), "who knew where it answers finds it there"
        _wait_until_it_signs(api)
    assert load_keys(node_files.keystore, SECRET) == NEW
    assert _has_voted(node_files.journal, HEIR)
    assert not _has_voted(node_files.retired(OWNER)[1], OWNER)


@pytest.mark.process
def test_a_node_that_was_killed_while_its_keys_were_replaced_starts_with_the_next_ones(
    node_files: RotationFiles,
) -> None:
    network = genesis_of(NEW).network_id()
    take_unused_note(node_files.keystore)
    node_files.journal.parent.mkdir()
    Journal.open(node_files.journal, OWNER, network, once=ONCE).close()
    killed_after(STEPS.index("keystore retired") + 1, node_files, network)
    assert not node_files.keystore.exists()
    with running(node_files) as child:
        _wait_until_it_signs(_next_line(child, "ready")["api"])
    assert _has_voted(node_files.journal, HEIR)


async def test_a_node_helps_to_open_what_was_sealed_to_the_keys_that_it_had(
    node_files: RotationFiles,
) -> None:
    genesis = genesis_of(OLD)
    save_genesis(node_files.keystore.with_name("genesis.json"), genesis)
    node_files.keystore.rename(node_files.retired(OWNER)[0])
    config = load_config(node_files.keystore.with_name("node.toml"))
    rotation = Rotation(node_files, HEIR, SECRET)
    async with open_node(config, NEW, rotation) as node, trio.open_nursery() as nursery:
        await nursery.start(node.run)
        trader, group = Trader(1), node.agreement.unsealing.groups.of(1)
        wire = seal_envelope(trader.key, node.network, trader.address, 0, 99, [buy(1, 1)], group)
        assert node.agreement.unsealing.helps(admit(wire, genesis.domain()), 2)
        nursery.cancel_scope.cancel()


def _has_voted(path: Path, owner: bytes) -> bool:
    journal = Journal.open(path, owner, genesis_of(NEW).network_id(), create=False)
    votes = journal.read("vote")
    journal.close()
    return bool(votes)


def _wait_until_it_signs(api: str) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not (status := _status(api))["signing"] or status["height"] < 2:
        assert time.monotonic() < deadline
        time.sleep(0.1)


def _next_line(child: "subprocess.Popen[str]", event: str) -> dict[str, str]:
    """The next line with this event in a node's log."""
    return _until(child, event)[-1]


def _until(child: "subprocess.Popen[str]", event: str) -> list[dict[str, str]]:
    """What a node logs up to the next line with this event."""
    found: list[dict[str, str]] = []
    assert child.stdout
    for line in child.stdout:
        found.append(json.loads(line))
        if found[-1]["event"] == event:
            return found
    raise AssertionError(f"the node ended before it said {event}")


def _status(api: str) -> dict[str, Any]:
    with urllib.request.urlopen(f"{api}/v1/status", timeout=PATIENCE_S) as answer:
        found: dict[str, Any] = json.load(answer)
    return found
