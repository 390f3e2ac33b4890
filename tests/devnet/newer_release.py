"""A copy of this package with the next version of the protocol: the release after this one.

command = newer_release(tmp_path)       # what stands in front of a node's command line
sign_envelope(..., [Greet("hello")])    # what only the new version knows
"""

import shutil
import sys
from pathlib import Path

from outcry.exchange.protocol import RULES
from outcry.node.upgrade.predecessor import FOLDER_VARIABLE
from outcry.primitives.codec import Record
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

ROOT = Path(__file__).resolve().parents[2]
FOLLOWING = PROTOCOL_VERSION + 1
"""The version that the newer release brings."""

TAG = 9_999  # of an action that no release will have
GREETINGS = f"""
from outcry.exchange.types.actions import Action


class Greet(Action, tag={TAG}):
    words: str


class Greetings(Feature):
    actions = (Greet,)

    def act(self, request):
        pass


_PLACED += (Greetings,)
FEATURES:"""


class Greet(Record, tag=TAG):
    """The action, for those who ask for it."""

    words: str


def newer_release(folder: Path) -> list[str]:
    """Make that release by the steps in docs/internals/upgrades.md; this one is its predecessor."""
    package, predecessor = folder / "newer" / "outcry", folder / "predecessor"
    shutil.copytree(ROOT / "outcry", package)  # with its bytecode: nodes start sooner
    for file, old, new in (
        ("primitives/protocol_versions.py", f"= {PROTOCOL_VERSION}\n", f"= {FOLLOWING}\n"),
        ("node/upgrade/versions.py", "\n)\nKNOWN", f'\n    "{RULES.hex()}",\n)\nKNOWN'),
        ("exchange/protocol.py", "\nFEATURES:", GREETINGS),
    ):
        source = (package / file).read_text()
        assert source.count(old) == 1
        (package / file).write_text(source.replace(old, new))
    predecessor.mkdir()
    (predecessor / ".venv").symlink_to(sys.prefix)
    (predecessor / "complete").touch()
    return [*in_package(package.parent), f"{FOLDER_VARIABLE}={predecessor}"]


def in_package(package: Path) -> list[str]:
    """What has a Python program take `outcry` from there."""
    found = shutil.which("env")
    assert found, f"there is no env on {sys.platform}"
    return [found, "PYTHONSAFEPATH=1", f"PYTHONPATH={package}"]
