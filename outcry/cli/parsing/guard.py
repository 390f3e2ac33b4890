"""The guard around every command: whatever it raises ends as a sentence with a next step."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import typer

from outcry.cli.faults import CommandFailed, PathUnusable
from outcry.primitives.faults import Fault
from outcry.primitives.text.wording import shortened

_UsageError: Any = typer.BadParameter.__base__  # Typer does not export it
_HANDLED_ABOVE = (Fault, typer.Exit, typer.Abort, EOFError, BrokenPipeError, ModuleNotFoundError)
_SHOW_TRACEBACKS = ("node", "signer", "devnet")  # their output is a log, or is read by developers
_NEGATIVE = re.compile(r"-[\d.]")


class PassedOn(Exception):
    """Ends a command before it has begun. `run` gets its words, and returns the exit code."""

    def __init__(self, run: Callable[[Sequence[str]], int]) -> None:
        self.run = run


@contextmanager
def guarded(context: Any) -> Iterator[None]:
    """Reword what the command of a root context raises. Errors: `PathUnusable`, `CommandFailed`."""
    try:
        yield
    except PassedOn as passed:
        raise typer.Exit(passed.run(context.meta["words"])) from None
    except _UsageError as error:
        if _NEGATIVE.match(getattr(error, "option_name", "")):
            message = "a number cannot be negative here; leave out the minus sign"
            raise typer.BadParameter(message, error.ctx) from None
        error.message = shortened(error.message)
        raise
    except _HANDLED_ABOVE:
        raise
    except Exception as error:  # guard: a trader needs a next step, and a report the traceback
        if isinstance(error, OSError) and error.filename is not None:
            raise PathUnusable(error) from None
        if context.invoked_subcommand in _SHOW_TRACEBACKS:
            raise
        raise CommandFailed(_saved_traceback()) from error


def _saved_traceback() -> str:
    """Write the present traceback to a file that only the user can read; its path."""
    import tempfile
    import traceback

    with tempfile.NamedTemporaryFile(prefix="outcry-", suffix=".log", delete=False) as file:
        file.write(traceback.format_exc().encode(errors="replace"))
    return file.name
