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
INTERRUPTED = """
import os, signal, trio
from outcry.cli.chat.terminal.screen import Screen

signals = [signal.SIGINT]

def prompt():
    if signals:
        os.kill(os.getpid(), signals.pop())
    return ""

try:
    trio.run(Screen(str, []).ask, prompt, restrict_keyboard_interrupt_to_checkpoints=True)
except* KeyboardInterrupt:
    pass
"""
ENDED_S = 30


@pytest.mark.parametrize("source", [SESSION, INTERRUPTED], ids=["by itself", "by SIGINT"])
@pytest.mark.long
def test_a_session_that_ends_leaves_the_terminal_as_it_was(source: str) -> None:
    ours, theirs = pty.openpty()
    before = termios.tcgetattr(theirs)
    command = [sys.executable, "-c", source]
    subprocess.run(command, stdin=theirs, stdout=theirs, stderr=theirs, check=True, timeout=ENDED_S)
    assert termios.tcgetattr(theirs) == before
    os.close(ours)
    os.close(theirs)
