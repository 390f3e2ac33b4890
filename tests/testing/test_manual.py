"""The tests in the manual pass in a project that has nothing else."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

PAGE = Path(__file__).parents[2] / "docs" / "programming" / "testing.md"
FAILING = "def test_that_fails(outcry_node):\n    assert outcry_node.height == 0\n"


@pytest.mark.process
def test_the_examples_pass_and_a_failure_shows_the_log(tmp_path):
    text, _ = PAGE.read_text().split("## Proven markets")  # real proofs take too long
    conftest, *blocks = re.findall(r"(?ms)^```python\n(.*?)^```", text)
    (tmp_path / "conftest.py").write_text(conftest)
    (tmp_path / "test_bot.py").write_text("\n\n".join([*blocks, FAILING]))
    command = [sys.executable, "-m", "pytest", "--strict-markers"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=300)
    assert f"1 failed, {len(blocks)} passed" in done.stdout, done.stdout
    assert '"event": "api_listening"' in done.stdout
