"""A node's process goes on with the right time after the machine's clock was corrected."""

import json
import os
import subprocess
import sys
import time

import httpx
import pytest
from msgspec.structs import replace

from outcry.node.genesis.document import save_genesis
from outcry.node.keys import save_keys
from outcry.primitives.text.intervals import HOUR_MS
from tests.node.alone import CONFIG, genesis_of
from tests.node.validators.rotating import OLD, SCRYPT_N, SECRET
from tests.waiting import WAIT_S, wait_until

# Runs a node whose wall clock is an hour behind for as long as the file `slow` exists.
PROGRAM = """
import os, runpy, time
true_ns = time.time_ns
time.time_ns = lambda: true_ns() - 3_600 * 10**9 * os.path.exists("slow")
runpy.run_module("outcry.node", run_name="__main__")
"""


@pytest.mark.process
@pytest.mark.parametrize("processes", [2, pytest.param(1, marks=pytest.mark.long)])
def test_a_validator_makes_blocks_after_steps_in_both_directions(tmp_path, processes):
    def events(name):
        lines = log.read_text().split("\n")[:-1]
        return [line for line in map(json.loads, lines) if line["event"] == name]

    def goes_on(openings):
        """The node's status once it was opened so often, and has made more blocks."""

        def status():
            return httpx.get(f"{ready['api']}/v1/status", trust_env=False, timeout=WAIT_S).json()

        [ready] = wait_until(lambda: events("ready")[openings - 1 :])
        height = status()["height"]
        wait_until(lambda: status()["height"] > height + 3)
        return status()

    log, slow, genesis = tmp_path / "log", tmp_path / "slow", genesis_of(OLD)
    save_keys(tmp_path / "keys.json", OLD, SECRET, scrypt_n=SCRYPT_N)
    genesis = replace(genesis, time_ms=genesis.time_ms - HOUR_MS, epoch_ms=4 * HOUR_MS)
    save_genesis(tmp_path / "genesis.json", genesis)
    (tmp_path / "node.toml").write_text(
        CONFIG.replace("[evm]", f"{processes = }\n[timing]\nidle_interval_ms = 100\n[evm]")
    )
    slow.touch()
    command = [sys.executable, "-c", PROGRAM, "node.toml"]
    env = {**os.environ, "OUTCRY_PASSPHRASE": SECRET}
    with log.open("w") as out, subprocess.Popen(command, cwd=tmp_path, env=env, stdout=out) as node:
        try:
            assert goes_on(1)["time_ms"] < time.time() * 1_000 - HOUR_MS
            slow.unlink()
            wait_until(lambda: goes_on(1)["time_ms"] > (time.time() - WAIT_S) * 1_000)
            slow.touch()
            assert goes_on(2)["signing"]
        finally:
            node.terminate()
    assert node.returncode == 0
    [step] = events("clock_stepped")
    assert step["reason"] == "the machine's clock was set back by 3600 s"
