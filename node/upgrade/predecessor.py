"""Leaves the blocks of earlier protocol versions to the release before this one.

    check_handed_over(config, genesis)                    # raises `EarlierRules`; changes no file
    run_predecessor(["-m", "outcry.node", "node.toml"])   # and that starts this release again

`scripts/predecessor` builds that release from the repository's history, with its own packages.
"""

import os
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final, NoReturn

import structlog

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import Config
from outcry.node.faults import EarlierRules, HandoverUnusable, PredecessorMissing
from outcry.node.upgrade.successor import SUCCESSOR_VARIABLE, Successor, replace_process
from outcry.node.upgrade.versions import KNOWN, handed_over_version
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION
from outcry.storage import IndexView
from outcry.storage.faults import IndexMissing, SchemaOutdated

FOLDER_VARIABLE: Final = "OUTCRY_PREDECESSOR"
_RETURNED_VARIABLE: Final = "OUTCRY_HANDED_OVER"  # set if the predecessor has started this process
_ISOLATION: Final = {"PYTHONPATH": "", "PYTHONSAFEPATH": "1"}  # or it could import this release
_SCRIPT: Final = Path(__file__).resolve().parents[2] / "scripts" / "predecessor"
_STDERR: Final = 2  # `sys.stderr` need not be a file

log = structlog.get_logger(__name__)


def check_handed_over(config: Config, genesis: NetworkGenesis) -> None:
    """Check that a node has no data that the predecessor still has to work on.

    Errors: `EarlierRules`, and those of `IndexView.open`.
    """
    if genesis.version == PROTOCOL_VERSION:
        return
    try:
        with IndexView.open_untouched(config.index_path, genesis.network_id()) as view:
            if view.newest() is not None and handed_over_version(view) < PROTOCOL_VERSION:
                raise EarlierRules
    except IndexMissing:
        return  # a new node first looks for a snapshot of this version
    except SchemaOutdated:
        raise EarlierRules from None


def needs_predecessor(config: Config, genesis: NetworkGenesis) -> bool:
    """Whether `check_handed_over` refuses a node's data. Errors: those of `IndexView.open`."""
    with suppress(EarlierRules):
        check_handed_over(config, genesis)
        return False
    return True


def predecessor_folder() -> Path:
    """Return where the predecessor is installed, or would be."""
    return Path(os.environ.get(FOLDER_VARIABLE) or Path(sys.prefix, "predecessor")).absolute()


def is_installed() -> bool:
    """Whether `scripts/predecessor` has finished."""
    return (predecessor_folder() / "complete").exists()


def can_be_built() -> bool:
    """Whether this release runs from a checkout, which builds its predecessor when needed."""
    return _SCRIPT.exists()


def install_predecessor() -> Path:
    """Return the predecessor's Python. A checkout first builds it, unless that was done.

    Errors: `PredecessorMissing`.
    """
    folder = predecessor_folder()
    if can_be_built():
        subprocess.run([_SCRIPT, folder], stdin=subprocess.DEVNULL, stdout=_STDERR, check=False)
    if not is_installed():
        raise PredecessorMissing(folder)
    return folder / ".venv" / "bin" / "python"


def call_predecessor(arguments: Sequence[str]) -> int:
    """Run the predecessor's Python, and return its exit code. Errors: `PredecessorMissing`."""
    return subprocess.call([install_predecessor(), *arguments], env=os.environ | _ISOLATION)


def forget_handover() -> None:
    """Note that this release runs the node. If it loses its state later, that is a new case."""
    os.environ.pop(_RETURNED_VARIABLE, None)


def run_predecessor(arguments: Sequence[str]) -> NoReturn:
    """Replace this process with the predecessor's node, until that has handed over.

    `arguments` are those with which Python runs the node, in either release.
    Errors: `PredecessorMissing`; `HandoverUnusable` if it has just handed over, in vain.
    """
    if os.environ.get(_RETURNED_VARIABLE):
        raise HandoverUnusable
    python = install_predecessor()
    changed = *_ISOLATION, SUCCESSOR_VARIABLE, FOLDER_VARIABLE
    restored = {name: os.environ.get(name, "") for name in changed}
    successor = Successor(
        KNOWN[-1].hex(), [sys.executable, *arguments], restored | {_RETURNED_VARIABLE: "1"}
    )
    log.info(
        "predecessor_started",
        release=PREDECESSOR,
        meaning=f"that release runs this node until the network begins version {PROTOCOL_VERSION}",
    )
    environment = _ISOLATION | successor.as_variable() | {FOLDER_VARIABLE: ""}
    replace_process([str(python), *arguments], environment)
