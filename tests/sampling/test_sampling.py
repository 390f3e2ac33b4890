"""A run with a deadline counts what it has not reached, and a shuffled one keeps files together."""

import shutil
import subprocess
import sys
import time
from itertools import groupby

import pytest

from tests.test_skip_guard import CONFTEST, SURVIVORS

pytestmark = pytest.mark.process

LATE = """
import time
from pathlib import Path
import pytest

@pytest.fixture(scope="module")
def network():
    yield
    Path("stopped").touch()

def test_that_outlasts_the_deadline(network):
    time.time = lambda now=time.time: now() + 7_200
    assert {passes}

@pytest.mark.parametrize("case", range(3))
def test_that_comes_too_late(network, case):
    assert False
"""


def run(folder, *arguments):
    command = [sys.executable, "-m", "pytest", *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("workers", "passes", "left_s", "counts"),
    [
        (0, True, 3_600, "1 passed, 3 not reached"),
        (2, True, 3_600, "1 passed, 3 not reached"),
        (2, False, 3_600, "1 failed, 3 not reached"),
        (2, True, 0, "4 not reached"),
    ],
)
def test_no_test_begins_after_the_deadline(tmp_path, workers, passes, left_s, counts):
    (tmp_path / "test_late.py").write_text(LATE.format(passes=passes))
    options = f"-n{workers}", "--dist=loadfile", f"--until={time.time() + left_s}"
    done = run(tmp_path, "-p", "tests.sampling.plugin", *options)
    assert f"= {counts} in " in done.stdout.splitlines()[-1], done.stdout + done.stderr
    assert done.returncode == (0 if passes else 1)
    assert (tmp_path / "stopped").exists() == (left_s > 0)


def test_the_seed_orders_the_files_and_each_file_keeps_its_order(tmp_path):
    def order(seed):
        lines = run(tmp_path, "--collect-only", "-q", f"--shuffle={seed}").stdout.splitlines()
        return [line.split("::") for line in lines if "::" in line]

    for file in (CONFTEST, SURVIVORS, CONFTEST.with_name("allowed_skips.txt")):
        shutil.copy(file, tmp_path)
    for number in range(8):
        (tmp_path / f"test_{number}.py").write_text("def test_b(): pass\ndef test_a(): pass\n")
    first = order("one")
    assert order("one") == first != order("other")
    files = [[name for _, name in tests] for _, tests in groupby(first, lambda test: test[0])]
    assert files == [["test_b", "test_a"]] * 8
