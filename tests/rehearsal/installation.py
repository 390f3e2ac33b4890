"""Installs Outcry by the commands of node.md, into a folder that hosts see as /opt/outcry.

This is the only part of the rehearsal that uses the machine's network: it downloads packages.
"""

import hashlib
import os
import shlex
import shutil
import subprocess
from pathlib import Path

from tests.rehearsal import manual
from tests.rehearsal.checks import require
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.sandbox import PRIVATE_FILES, SYSTEM_PATH, run_contained

INSTALL_S_MAX = 3_600
STAMP_NAME = "rehearsal-sources.sha256"


def is_current(target: Path) -> bool:
    """Whether the folder has a complete installation of the present sources."""
    stamp = target / STAMP_NAME
    return stamp.exists() and stamp.read_text() == fingerprint()


def install(target: Path, folder: Path) -> None:
    """Install from a copy of the checkout without build products, as from a fresh clone."""
    sources, checkout = fingerprint(), folder / "checkout"
    for name in _files():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, checkout / name, follow_symlinks=False)
    target.mkdir(parents=True, exist_ok=True)
    target.chmod(0o755)
    (target / STAMP_NAME).unlink(missing_ok=True)
    # The machine's packages are not changed. `requirements` has checked that these are there.
    script = f"{PRIVATE_FILES}\napt-get() {{ :; }}\nset -x\n"
    script += manual.filled(manual.INSTALL.text(), temporary=shlex.quote(str(folder)))
    with (folder / "logs" / "installation.log").open("w") as log:
        code = run_contained(
            ["timeout", str(INSTALL_S_MAX), "bash", "-ec", script, "install", str(target)],
            cwd=checkout,
            env=os.environ | {"PATH": SYSTEM_PATH, "TMPDIR": str(folder)},
            stdout=log,
            stderr=log,
        )
    require(code == 0, f"the commands of docs/{manual.INSTALL.page} ended with {code}")
    (target / STAMP_NAME).write_text(sources)
    shutil.rmtree(checkout)


def fingerprint() -> str:
    """Hash everything that an installation depends on."""
    digest = hashlib.sha256(manual.INSTALL.text().encode())
    for name in _files():
        is_source = not name.startswith(("tests/", "docs/")) and not name.endswith(".md")
        if is_source and (ROOT / name).is_file():
            digest.update(name.encode() + hashlib.sha256((ROOT / name).read_bytes()).digest())
    return digest.hexdigest()


def _files() -> list[str]:
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return sorted(name for name in names if name and os.path.lexists(ROOT / name))
