"""A new feature with a table and a motion needs its folder, and its name in one list."""

import os
import shutil
import subprocess
import sys
from difflib import unified_diff
from pathlib import Path

import pytest

from tests.released.stored_network import RELEASES, unpack

ROOT = Path(__file__).resolve().parents[2]
RUN_S_MAX = 240


def insert(path, before, line):
    text = path.read_text()
    assert text.count(before) == 1
    path.write_text(text.replace(before, f"{line}\n{before}"))


def checkout_with_mottos(folder):
    """The steps of docs/architecture.md, in a copy of the package and of the TypeScript client."""
    package = shutil.copytree(ROOT / "outcry", folder / "outcry")
    shutil.copytree(ROOT / "docs" / "examples" / "mottos", package / "features" / "mottos")
    insert(package / "features" / "__init__.py", "]\n\nNAMES:", '    "mottos",')
    shutil.copytree(ROOT / "web" / "protocol" / "src", folder / "web" / "protocol" / "src")
    (folder / "web" / "node_modules").symlink_to(ROOT / "web" / "node_modules")
    (folder / "scripts").mkdir()
    for name in ("package.json", "tsconfig.json"):
        shutil.copy(ROOT / "web" / name, folder / "web")
    shutil.copy(ROOT / "scripts" / "views.py", folder / "scripts")
    shutil.copy(Path(__file__).with_name("mottos.ts"), folder / "web" / "protocol")
    shutil.copy(Path(__file__).with_name("using_mottos.py"), folder / "test_mottos.py")


def edits_outside_the_feature(folder):
    """The added and removed lines in the copy's other modules."""
    for path in (folder / "outcry").rglob("*.py"):
        name = path.relative_to(folder)
        old, new = ROOT / name, path.read_text()
        if "mottos" not in name.parts and old.read_text() != new:
            _, _, *lines = unified_diff(old.read_text().splitlines(), new.splitlines())
            yield from (line for line in lines if line[0] in "+-")


@pytest.mark.process
def test_the_sample_works_by_sdk_command_http_stream_and_typescript(tmp_path):
    checkout_with_mottos(tmp_path)
    assert list(edits_outside_the_feature(tmp_path)) == ['+    "mottos",']
    released = unpack(RELEASES[-1], tmp_path / "released")
    variables = {
        "PYTHONPATH": str(tmp_path),
        "PYTHONSAFEPATH": "1",
        "RELEASED_INDEX": str(released.copy("index.db", "v1", tmp_path)),
        "RELEASED_NETWORK": released.id.hex(),
    }
    for words in (
        ["scripts/views.py"],
        ["-m", "pytest", "-q", "-p", "outcry.testing", "test_mottos.py"],
    ):
        done = subprocess.run(
            [sys.executable, *words],
            cwd=tmp_path,
            env=os.environ | variables,
            capture_output=True,
            text=True,
            timeout=RUN_S_MAX,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
    assert "8 passed" in done.stdout
