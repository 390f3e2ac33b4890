"""A node does all its work under the system-call filter of the shipped unit."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.node.config import load_config
from tests.client import single_node
from tests.rehearsal import seccomp
from tests.rehearsal.nodes import UNIT
from tests.waiting import WAIT_S, wait_until

pytestmark = pytest.mark.skipif(
    shutil.which("systemd-analyze") is None, reason="needs systemd-analyze, of Debian's systemd"
)


def python_under(unit):
    return [sys.executable, "-I", seccomp.__file__, unit, sys.executable]


def output_of(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=WAIT_S, check=False)
    return (done.stdout + done.stderr).strip()


@pytest.mark.process
def test_the_filter_refuses_what_the_unit_forbids():
    program = "import os; os.sched_setaffinity(0, os.sched_getaffinity(0))"
    assert "PermissionError" in output_of(*python_under(UNIT), "-c", program)


@pytest.mark.process
@pytest.mark.parametrize(("removed", "lowered"), [("", 1), ("SystemCallFilter=setpriority", 0)])
def test_a_worker_lowers_its_priority_if_the_unit_allows_it(tmp_path, removed, lowered):
    (unit := tmp_path / UNIT.name).write_text(UNIT.read_text().replace(removed, ""))
    program = "from outcry.primitives.runtime.priority import *; lower_priority(1); "
    program += "print(os.getpriority(os.PRIO_PROCESS, 0))"
    assert int(output_of(*python_under(unit), "-c", program)) == min(19, os.nice(0) + lowered)


@pytest.mark.process
def test_snapshots_graphql_and_tables_work_under_the_filter(tmp_path):
    log, python = tmp_path / "node.log", python_under(UNIT)
    with single_node.local_chain(tmp_path / "evm") as evm, log.open("w") as file:
        config, bank = single_node._found(tmp_path, evm, 10_000)
        url = f"http://{load_config(config).api.listen}"
        command = [*python, "-m", "outcry.cli.main", "node", "run", "--config", config]
        environment = os.environ | {"OUTCRY_PASSPHRASE": "secret"}
        with subprocess.Popen(command, env=environment, stdout=file, stderr=file) as node:
            try:
                wait_until(lambda: '"ready"' in log.read_text() or node.poll() is not None)
                query = {"query": "{ status { height } }"}
                answer = httpx.post(
                    f"{url}/v1/graphql", json=query, timeout=WAIT_S, trust_env=False
                )
                assert "height" in answer.json()["data"]["status"]
                bank.fund(wallet := Wallet.create(), 10**9)
                with Trader.connect(url, wallet, evm=evm) as trader:
                    trader.deposit(trader.known_tokens[0].symbol, "1")
                wait_until(lambda: '"snapshot_taken"' in log.read_text())
                script = Path(__file__).with_name("balance_table.py")
                wait_until(lambda: int(output_of(*python, script, config, tmp_path / "table")))
            finally:
                node.terminate()
    assert node.returncode == 0
    assert not re.search("part_failed|worker_failed|snapshot_not_taken", log.read_text())
