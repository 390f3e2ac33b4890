"""`.ci/run` tries all parts, says how each ended, and fails as the first one that failed."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[2] / ".ci" / "run"
TARGETS = ("lint", "test", "test-slow")
COUNTS = "5 passed in 3.10s (0:00:03)"
MAKE = f"""#!/bin/bash
[[ $1 == lint ]] || echo "=== {COUNTS} ==="
name=${{1/-/_}}
exit "${{!name:-0}}"
"""


@pytest.mark.parametrize(
    ("failing", "status"),
    [({}, 0), ({"lint": 1}, 1), ({"test_slow": 3}, 3), ({"test": 2, "test_slow": 3}, 2)],
)
def test_the_last_line_says_how_each_part_ended(tmp_path, failing, status):
    for folder in (".ci", "bin"):
        (tmp_path / folder).mkdir()
    shutil.copy(SCRIPT, tmp_path / ".ci")
    (tmp_path / "bin" / "make").write_text(MAKE)
    (tmp_path / "bin" / "make").chmod(0o755)
    path = f"{tmp_path / 'bin'}:{os.environ['PATH']}"
    done = subprocess.run(
        [str(tmp_path / ".ci" / "run")],
        env={"PATH": path} | {name: str(code) for name, code in failing.items()},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == status, done.stderr
    for target, told in zip(TARGETS, done.stdout.splitlines()[-1].split("; "), strict=True):
        code = failing.get(target.replace("-", "_"))
        ended = f" FAILED with status {code}" if code else ": "
        assert told.startswith(f"make {target}{ended}")
        assert told.endswith(COUNTS) == (target != "lint")
