"""What tests started ends with them, however they end."""

import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.survivors import MEMORY
from tests.waiting import wait_until

pytestmark = pytest.mark.process

HERE = Path(__file__).parent
END_S_MAX = 60
SLEEPER = """
import subprocess, sys, time
from pathlib import Path

def test_that_is_killed(tmp_path):
    Path("files").write_text(str(tmp_path))
    command = [sys.executable, "-c", "import time; time.sleep(600)"]
    started = subprocess.Popen(command, start_new_session=True)
    Path("pid.new").write_text(str(started.pid))
    Path("pid.new").rename("pid")
    time.sleep(600)
"""


@pytest.mark.parametrize(
    ("workers", "how"), [("0", signal.SIGKILL), ("1", signal.SIGTERM)], ids=["alone", "xdist"]
)
def test_what_killed_tests_started_ends_and_leaves_no_files_in_memory(tmp_path, workers, how):
    tests = tmp_path / "tests"
    tests.mkdir()
    for name in ("conftest.py", "survivors.py", "allowed_skips.txt"):
        shutil.copy(HERE / name, tests)
    (tests / "test_sleeper.py").write_text(SLEEPER)
    (tmp_path / "pytest.ini").write_text("[pytest]\n")
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "-n", workers, "tests"]
    with (tmp_path / "output").open("wb") as output:
        run = subprocess.Popen(command, cwd=tmp_path, stdout=output, stderr=output)
    try:
        wait_until((tmp_path / "pid").exists)
    finally:
        run.send_signal(how)
    run.wait(END_S_MAX)
    sleeper = Path("/proc", (tmp_path / "pid").read_text())
    wait_until(lambda: not sleeper.exists())
    files = Path((tmp_path / "files").read_text())
    if files.is_relative_to(MEMORY):
        wait_until(lambda: not files.exists())
