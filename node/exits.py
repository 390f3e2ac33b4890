"""The exit codes of a node, by which a supervisor decides whether to restart it.

    sys.exit(run_to_end(lambda: run_node(path), log))

A service manager sees nothing but this number. `docs/operations/deploy/outcry.service` has it start
the node again after some of them, and leave it down after those in `STAYS_DOWN`.
"""

import sys
import traceback
from collections.abc import Callable, Iterable
from enum import IntEnum
from typing import Final, TypeVar

from outcry.primitives.faults import Fault

F = TypeVar("F", bound=BaseException)


class Exit(IntEnum):
    """What a node's exit code means. A code never changes its meaning."""

    STOPPED = 0
    """It was told to stop."""
    FAULT = 1
    """A fault that may pass: a port or a file in use, a full disk, a defect. Start it again."""
    WRONG_USE = 2
    """Command line, configuration, keystore or genesis cannot be used. Correct them first."""
    STUCK = 4
    """It was told to stop and did not in time, so it ended itself. Start it again."""
    OUTDATED = 5
    """It needs a newer release. Install that first."""
    IN_DOUBT = 6
    """With these keys and data it could sign twice, or compute what others do not. Look first."""


STAYS_DOWN: Final = frozenset({Exit.WRONG_USE, Exit.OUTDATED, Exit.IN_DOUBT})
"""Starting the node again does not help before somebody has done something."""

# By code: the classes are in many rooms. Any other fault may pass.
_EXITS: Final = {
    "E010": Exit.WRONG_USE,  # the keystore cannot be read
    "E011": Exit.WRONG_USE,  # another passphrase
    "E292": Exit.WRONG_USE,  # the genesis contradicts itself
    "E407": Exit.WRONG_USE,  # the signer of another key or network, or none
    "E421": Exit.WRONG_USE,  # the file with the passphrase cannot be read
    "E430": Exit.WRONG_USE,  # the configuration cannot be used
    "E431": Exit.WRONG_USE,  # nor the genesis
    "E432": Exit.WRONG_USE,  # the keystore of another validator
    "E436": Exit.WRONG_USE,  # a file is missing to finish a change of keys
    "E610": Exit.WRONG_USE,  # the journal of another validator
    "E625": Exit.WRONG_USE,  # the index of another network
    "E438": Exit.OUTDATED,  # the network lives by rules that this release does not know
    "E516": Exit.WRONG_USE,  # the release that runs earlier versions is not installed
    "E620": Exit.OUTDATED,  # a newer release wrote these files
    "E290": Exit.IN_DOUBT,  # balances do not add up
    "E350": Exit.IN_DOUBT,  # two thirds have computed another state
    "E351": Exit.IN_DOUBT,  # the journal does not fit this validator
    "E352": Exit.IN_DOUBT,  # another process signs with its key
    "E353": Exit.IN_DOUBT,  # it was about to break its own rules
    "E433": Exit.IN_DOUBT,  # the chain has a rollup block of another history
    "E434": Exit.IN_DOUBT,  # stored blocks do not give the stored state
    "E611": Exit.IN_DOUBT,  # the journal is damaged
    "E612": Exit.IN_DOUBT,  # something else was signed already
    "E616": Exit.IN_DOUBT,  # the journal was moved to another machine
    "E624": Exit.IN_DOUBT,  # the index contradicts itself
}


def run_to_end(run: Callable[[], None], report_fault: Callable[[Fault], None]) -> Exit:
    """Run a node until it ends, and pass each fault that ended it to `report_fault`.

    A defect comes out as it is; one beside a fault does not hide it.
    """
    try:
        run()
    except Fault as fault:
        faults = [fault]
    except BaseExceptionGroup as group:
        found, defects = group.split(Fault)
        if found is None:
            raise
        if defects is not None:
            traceback.print_exception(defects)
        faults = faults_in(found)
    else:
        return Exit.STOPPED
    for one in faults:
        report_fault(one)
    return exit_of(faults)


def print_fault(fault: Fault) -> None:
    """Write a fault and its next step to standard error."""
    sys.stderr.write(f"error {fault.code}: {'; '.join(filter(None, fault.told()))}\n")


def faults_in(group: BaseExceptionGroup[F]) -> list[F]:
    """The faults of a group, and of the groups in it."""
    out: list[F] = []
    for item in group.exceptions:
        out += faults_in(item) if isinstance(item, BaseExceptionGroup) else [item]
    return out


def exit_of(faults: Iterable[Fault]) -> Exit:
    """The exit code of a process that ends by these faults: the one that asks for the most care."""
    return max((_EXITS.get(fault.code, Exit.FAULT) for fault in faults), default=Exit.FAULT)
