"""The line in which people type."""

import os
import pty
import subprocess
import sys
import termios

import pytest

SESSION = """
import trio
import pytest
from outcry.cli.chat.terminal.screen import Screen

async def work():
    screen = Screen(lambda: "", [])
    with screen.shared(), trio.move_on_after(1):
        await screen.ask("> ")

trio.run(work)
"""
ENDED_S = 30


@pytest.mark.long
def test_a_session_that_ends_by_itself_leaves_the_terminal_as_it_was() -> None:
    ours, theirs = pty.openpty()
    before = termios.tcgetattr(theirs)
    command = [sys.executable, "-c", SESSION]
    subprocess.run(command, stdin=theirs, stdout=theirs, stderr=theirs, check=True, timeout=ENDED_S)
    assert termios.tcgetattr(theirs) == before
    os.close(ours)
    os.close(theirs)
