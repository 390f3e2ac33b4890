"""Starts Outcry's programs from a fork server, in tests with the mark `process` or `cluster`.

Most of a node's start is the import of modules, and the tests start hundreds of nodes, chains and
commands. A forked program is a child of the test like any other, with its own streams, environment,
signals and exit status. Whatever the server cannot reproduce gets a new interpreter, as does all
that these programs start themselves, and everything if OUTCRY_TEST_FULL=1.
"""

import ctypes
import json
import os
import socket
import subprocess
import sys
import threading
from collections import defaultdict, deque
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

import pytest

from tests.sizes import sized

SERVER = Path(__file__).with_name("server.py")
ROOT = SERVER.parents[2]
EXAMPLES = ROOT / "docs" / "examples"
SERVERS = 2  # of each kind; they take turns, so a network's validators do not all hash alike
COMMAND_BYTES_MAX = 2_048  # a longer command gets a new interpreter
ANSWER_S_MAX = 120
PR_SET_CHILD_SUBREAPER = 36
# Beginnings of the variables that the interpreter reads, or a library when it is imported.
READ_AT_START = (
    *("PYTHON", "LANG", "LC_", "LD_", "TZ"),
    *("COVERAGE_", "ETH_", "FORCE_COLOR", "LIBP2P_", "NO_COLOR", "OUTCRY_PURE", "WEBSOCKETS_"),
)
READ_BY_SERVER = ("PYTHONPATH", "PYTHONSAFEPATH")

_fork_exec = subprocess._fork_exec
_channels = defaultdict(deque)  # to the servers that owe no answer, by their modules of Outcry
_lock = threading.Lock()
_environment = {}  # of the session, before any test has changed it


class Program(NamedTuple):
    """A request to the fork server."""

    command: list[str]
    folder: str
    environment: dict[str, str]
    is_new_session: bool


class Start(NamedTuple):
    """The arguments of `subprocess._fork_exec` in Python 3.11 to 3.13. A stream of -1 is ours."""

    command: list
    executables: tuple
    close_descriptors: bool
    kept_descriptors: tuple
    folder: object
    environment: list | None
    stdin: int
    stdin_end: int
    stdout_end: int
    stdout: int
    stderr_end: int
    stderr: int
    errors_end: int
    errors: int
    restore_signals: bool
    is_new_session: bool
    process_group: int
    group: int | None
    groups: list | None
    user: int | None
    umask: int
    preexec: object
    allow_vfork: bool

    def is_plain(self):
        return (
            self.kept_descriptors == (self.errors,)
            and self.process_group == self.umask == -1
            and self.group is self.groups is self.user is self.preexec is None
        )

    def program(self):
        """What is to run, with the assignments of a leading `env` moved to its environment."""
        command, environment = list(map(os.fsdecode, self.command)), dict(os.environ)
        if self.environment is not None:
            environment = dict(os.fsdecode(entry).split("=", 1) for entry in self.environment)
        if Path(command[0]).name == "env":
            del command[0]
            while command and "=" in command[0]:
                environment.update([command.pop(0).split("=", 1)])
        folder = Path(os.fsdecode(self.folder or ".")).absolute()
        return Program(command, str(folder), environment, self.is_new_session)

    def streams(self):
        given = self.stdin, self.stdout, self.stderr
        return [number if one == -1 else one for number, one in enumerate(given)]


def is_ours(command):
    match command:
        case [sys.executable, "-m", module, *_]:
            return module.startswith("outcry.")
        case [sys.executable, file, *_]:
            return Path(file).parent == EXAMPLES
    return False


def interpreter_settings(environment):
    return {
        name: value
        for name, value in environment.items()
        if name.startswith(READ_AT_START) and name not in READ_BY_SERVER
    }


def can_fork(program):
    return (
        is_ours(program.command)
        and len(os.fsencode(" ".join(program.command))) <= COMMAND_BYTES_MAX
        and interpreter_settings(program.environment) == interpreter_settings(_environment)
        and Path(program.folder).is_dir()
    )


def first_imports(program):
    """The modules of this checkout with which the program would begin anyway."""
    is_this_checkout = Path(program.folder) == ROOT and not program.environment.get("PYTHONPATH")
    is_node = program.command[1:3] == ["-m", "outcry.node"]
    return ("outcry.node.process",) if is_node and is_this_checkout else ()


def start_server(modules):
    """Start a fork server, which ends with this process; the socket that leads to it."""
    ours, its = socket.socketpair(type=socket.SOCK_SEQPACKET)
    with its:
        subprocess.Popen(
            [sys.executable, "-P", SERVER, str(its.fileno()), " " * COMMAND_BYTES_MAX, *modules],
            stdin=subprocess.PIPE,  # so that `sys.stdin` and `sys.stdout` never seek
            stdout=subprocess.PIPE,
            pass_fds=[its.fileno()],
            env=_environment | {"PYTHONPATH": ""},
        )
    ours.settimeout(ANSWER_S_MAX)
    assert ours.recv(16) == b"ready", "the fork server did not start; see the captured stderr"
    return ours


@contextmanager
def adopting_orphans():
    prctl = ctypes.CDLL(None).prctl
    prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1))
    try:
        yield
    finally:
        prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(0))


def fork_or_exec(*arguments):
    """Start a child process for `subprocess`; its pid."""
    start = Start(*arguments)
    program = start.program()
    if not (start.is_plain() and can_fork(program)):
        return _fork_exec(*arguments)
    request, modules = json.dumps(program._asdict()).encode(), first_imports(program)
    with _lock:
        channels = _channels[modules]
        channel = channels.popleft() if len(channels) == SERVERS else start_server(modules)
        with adopting_orphans():
            socket.send_fds(channel, [request], start.streams())
            pid = int(channel.recv(16) or 0)
        channels.append(channel)
    assert pid, f"the fork server could not start {program.command}"
    return pid


def pytest_sessionstart():
    _environment.update(os.environ)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    with pytest.MonkeyPatch.context() as patch:
        if any(map(item.get_closest_marker, ("process", "cluster"))):
            patch.setattr(subprocess, "_fork_exec", sized(fork_or_exec, _fork_exec))
        return (yield)
