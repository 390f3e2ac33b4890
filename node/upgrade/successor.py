"""The later release that has started this one, to run a node until its own version begins.

    successor = Successor.of_this_process()     # None if the operator has started this release
    successor.take_over()                       # once the state is handed over

The variable and its fields are an interface between releases, so they never change.
"""

import json
import os
import sys
from dataclasses import asdict, dataclass
from typing import Final, NoReturn, Self

SUCCESSOR_VARIABLE: Final = "OUTCRY_SUCCESSOR"


@dataclass(frozen=True)
class Successor:
    """What a release tells its predecessor.

    rules        the name of its version's rules in hexadecimal, which the predecessor announces
    command      starts it again
    environment  the variables to set for that
    """

    rules: str
    command: list[str]
    environment: dict[str, str]

    @classmethod
    def of_this_process(cls) -> Self | None:
        """Return the release that has started this process, if one has."""
        text = os.environ.get(SUCCESSOR_VARIABLE)
        return cls(**json.loads(text)) if text else None

    def as_variable(self) -> dict[str, str]:
        """Return the environment variable that tells a predecessor of this release."""
        return {SUCCESSOR_VARIABLE: json.dumps(asdict(self))}

    def take_over(self) -> NoReturn:
        """Replace this process with the successor."""
        replace_process(self.command, self.environment)


def replace_process(command: list[str], environment: dict[str, str]) -> NoReturn:
    """Run a command under this process's id, so that a supervisor sees one node throughout."""
    sys.stdout.flush()
    sys.stderr.flush()
    os.execve(command[0], command, os.environ | environment)
