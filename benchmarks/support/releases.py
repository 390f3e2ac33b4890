"""Another revision of Outcry from the repository's history, ready to run its nodes.

release = check_out("f3b2682")
cluster.rewire(Wiring(commands={"v0": release.prefix}))
"""

import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / ".setup" / "releases"


class UnknownRevision(Exception):
    """The repository's history lacks a revision."""


@dataclass(frozen=True)
class Release:
    """The sources of a revision. They run on the packages that this one has installed."""

    name: str
    tree: Path

    @property
    def prefix(self) -> list[str]:
        """What stands before a Python command, so that it and its children import this release."""
        return ["env", "--chdir", str(self.tree), f"PYTHONPATH={self.tree}"]

    def build(self) -> None:
        """Compile its modules and kernel as `make setup` does, unless that was done."""
        for script in ("scripts/compile", "scripts/kernel"):
            subprocess.run([*self.prefix, sys.executable, script], check=True, stdout=sys.stderr)


THIS = Release("this tree", ROOT)


def check_out(revision: str) -> Release:
    """Unpack a revision, unless that was done. Errors: `UnknownRevision`."""
    try:
        commit = _git("rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}")
    except subprocess.CalledProcessError:
        raise UnknownRevision(
            f"this repository has no revision {revision}; name one that git log shows, "
            "or fetch the history with: git fetch --unshallow"
        ) from None
    tree = FOLDER / commit.decode().strip()
    if not tree.exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        unfinished = Path(tempfile.mkdtemp(dir=FOLDER))
        subprocess.run(["tar", "-xC", unfinished], input=_git("archive", tree.name), check=True)
        unfinished.rename(tree)
    return Release(revision, tree)


def _git(*arguments: str) -> bytes:
    return subprocess.run(["git", *arguments], cwd=ROOT, check=True, capture_output=True).stdout
