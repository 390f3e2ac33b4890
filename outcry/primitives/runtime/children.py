"""Child processes that compute for their parent, and talk over standard input and output."""

import os
import subprocess
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from typing import cast

import trio


def module_command(module: str, *arguments: str) -> tuple[str, ...]:
    """The command that runs a module, and imports nothing from the working directory."""
    return sys.executable, "-P", "-m", module, *arguments


def worker_environment() -> dict[str, str]:
    """This process' environment without its passphrases."""
    return {name: value for name, value in os.environ.items() if "PASSPHRASE" not in name}


@asynccontextmanager
async def started_child(
    command: Sequence[str], pass_fds: Sequence[int] = ()
) -> AsyncIterator[trio.abc.Stream]:
    """The pipes of a process that gets neither passphrases nor the terminal's signals.

    It inherits the file descriptors `pass_fds`, and is killed at the end. Errors: OSError.
    """
    process = await trio.lowlevel.open_process(
        command,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=worker_environment(),
        start_new_session=True,
        pass_fds=pass_fds,
    )
    pipes = cast(trio.abc.Stream, process.stdio)
    try:
        yield pipes
    finally:
        process.kill()
        with trio.CancelScope(shield=True):
            await pipes.aclose()
            await process.wait()
