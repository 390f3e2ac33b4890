"""`.ci/run` tries all parts, says how each ended, and fails as the first one that failed."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[2] / ".ci" / "run"
TARGETS = ("lint", "test", "test-slow", "rehearsal")
COUNTS = {"test": "5 passed in 3.10s (0:00:03)", "test-slow": "2 passed in 1.00s"}
MAKE = """#!/bin/bash
cat "$1.output" 2>/dev/null
name=${1/-/_}
exit "${!name:-0}"
"""


def run_ci(folder, **variables):
    """Run the script with a `make` that prints counts, and fails for the targets in `variables`."""
    for name in (".ci", "bin"):
        (folder / name).mkdir()
    shutil.copy(SCRIPT, folder / ".ci")
    (folder / "bin" / "make").write_text(MAKE)
    (folder / "bin" / "make").chmod(0o755)
    for target, counts in COUNTS.items():
        (folder / f"{target}.output").write_text(f"=== {counts} ===\n")
    path = f"{folder / 'bin'}:{os.environ['PATH']}"
    return subprocess.run(
        [str(folder / ".ci" / "run")],
        env={"PATH": path} | {name: str(value) for name, value in variables.items()},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.parametrize(
    ("failing", "status"),
    [({}, 0), ({"lint": 1}, 1), ({"test_slow": 3}, 3), ({"test": 2, "rehearsal": 3}, 2)],
)
def test_the_last_line_says_how_each_part_ended(tmp_path, failing, status):
    done = run_ci(tmp_path, **failing)
    assert done.returncode == status, done.stderr
    *parts, missing = done.stdout.splitlines()[-1].split("; ")
    assert missing.startswith("without anvil kubo ")  # nothing brings the extras here
    for target, told in zip(TARGETS, parts, strict=True):
        code = failing.get(target.replace("-", "_"))
        ended = f" FAILED with status {code}" if code else ": "
        assert told.startswith(f"make {target}{ended}")
        assert told.endswith(COUNTS.get(target, ended if code else "passed"))
