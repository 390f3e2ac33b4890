"""If a test fails, its report has the last lines of its nodes' logs."""

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest
import structlog

TESTS = """
import os
import pytest
from outcry.devnet import Cluster

def write(log, name):
    log.parent.mkdir(parents=True)
    log.write_text("".join(f"{name} {number}\\n" for number in range(100)))

@pytest.fixture(scope="session")
def shared(tmp_path_factory):
    cluster, other = (Cluster(tmp_path_factory.mktemp(name)) for name in ("shared", "other"))
    for made, name in ((cluster, "quiet"), (other, "unrelated")):
        write(made.log("v0"), name)
        os.utime(made.log("v0"), (0, 0))
    return cluster

def test_fails(shared, tmp_path):
    write(tmp_path / "own" / "node.log", "fresh")
    raise AssertionError
"""


@pytest.mark.process
def test_a_failure_shows_the_logs_of_its_cluster_and_those_written_meanwhile(tmp_path):
    (tmp_path / "test_it.py").write_text(TESTS)
    command = [sys.executable, "-m", "pytest", "-p", "tests.node_logs"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=120)
    lines = set(done.stdout.splitlines())
    assert {"quiet 99", "fresh 99"} <= lines, done.stdout + done.stderr
    assert not {"quiet 0", "unrelated 99"} & lines


def test_a_server_in_another_thread_writes_nothing_into_the_output_of_a_command(capsys):
    log = structlog.get_logger()
    with ThreadPoolExecutor(1) as server:
        server.submit(log.info, "of_the_server").result()
    log.info("of_the_command")
    [line] = capsys.readouterr().out.splitlines()
    assert "of_the_command" in line
