"""scripts/setup-extras, with a `micromamba` that only notes its arguments."""

import os
import shutil
import subprocess
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "scripts" / "setup-extras"
MICROMAMBA = """#!/bin/bash
printf '%s\\n' "$@" >arguments
exit 1
"""


def test_a_conda_package_is_installed_by_its_absolute_path(tmp_path):
    """micromamba writes a relative prefix into the programs, and PostgreSQL then does not start."""
    checkout = tmp_path.resolve() / "new checkout"
    for name in ("scripts", "bin"):
        (checkout / name).mkdir(parents=True)
    shutil.copy(SCRIPT, checkout / "scripts")
    (checkout / "bin" / "micromamba").write_text(MICROMAMBA)
    (checkout / "bin" / "micromamba").chmod(0o755)
    done = subprocess.run(
        [str(checkout / "scripts" / "setup-extras"), "postgresql"],
        env={"PATH": f"{checkout / 'bin'}:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 1, done.stderr
    arguments = (checkout / "arguments").read_text().splitlines()
    assert arguments[arguments.index("--prefix") + 1] == str(checkout / ".extras" / "postgresql")
