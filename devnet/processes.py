"""Starting and stopping the processes of a cluster.

A process is known by its pid and its command line, so that a pid which the system has given to
another program is never signalled.
"""

import contextlib
import os
import signal
import socket
import subprocess
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

import psutil

from outcry.devnet.faults import DevnetFault, NotReadyInTime, ProcessDied

STOP_MS_MAX = 15_000  # a process that takes longer to stop is killed
EXEC_MS_MAX = 2_000  # a process without a command line for longer is not one of ours
POLL_MS = 50
END_POLL_MS = 10
LOG_TAIL_BYTES_MAX = 2_000
RESERVED_PORTS_MAX = 128  # for one more the oldest is released; a cluster has 33 at most

_reserved: deque[socket.socket] = deque()


def reserve_port(port: int = 0) -> int:
    """Keep a TCP port on loopback for a server that starts later, or again; 0 takes any free one.

    While this process lives, the kernel gives the port to nobody who asks for any, and to no
    outgoing connection. A server that sets SO_REUSEADDR, as all of ours do, can listen on it.
    Errors: OSError if somebody listens there.
    """
    held = socket.socket()
    try:
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind(("127.0.0.1", port))
    except OSError:
        held.close()
        raise
    if len(_reserved) == RESERVED_PORTS_MAX:
        _reserved.popleft().close()
    _reserved.append(held)
    number: int = held.getsockname()[1]
    return number


def reserve_again(port: int) -> int:
    """Reserve a port that was in use before; if it has been taken since, another one."""
    try:
        return reserve_port(port)
    except OSError:
        return reserve_port()


def start(command: Sequence[str], log: Path, environment: Mapping[str, str]) -> int:
    """Start a process in a session of its own, its output appended to `log`; its pid."""
    log.parent.mkdir(parents=True, exist_ok=True)
    with log.open("ab") as output:
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            env={**os.environ, **environment},
        )
    return process.pid


def find(pid: int | None, marker: str) -> psutil.Process | None:
    """The running process `pid` if `marker` stands in its command line, else None."""
    if pid is None:
        return None
    try:
        process = psutil.Process(pid)
        return process if any(marker in part for part in _command_line(process)) else None
    except psutil.Error:
        return None


def _command_line(process: psutil.Process) -> list[str]:
    """The arguments of a process; none if it has ended, or is a thread of the kernel.

    While a process loads a program, as at its start and behind `env`, the kernel shows none.
    """
    deadline = time.monotonic() + EXEC_MS_MAX / 1_000
    while process.status() != psutil.STATUS_ZOMBIE:
        arguments: list[str] = process.cmdline()
        if arguments or time.monotonic() > deadline:
            return arguments
        time.sleep(END_POLL_MS / 1_000)
    _reap(process.pid)
    return []


def descendants(process: psutil.Process) -> list[psutil.Process]:
    """All processes that a process has started, and theirs; none if it has ended."""
    try:
        return sorted(process.children(recursive=True), key=lambda child: child.pid)
    except psutil.NoSuchProcess:
        return []


def signal_all(process: psutil.Process, number: int) -> None:
    """Send a signal to a process and its descendants."""
    for one in (process, *descendants(process)):
        with contextlib.suppress(psutil.NoSuchProcess):
            one.send_signal(number)


def stop(process: psutil.Process) -> None:
    """Ask a process to stop, wait, and kill it if it does not."""
    signal_all(process, signal.SIGCONT)
    with contextlib.suppress(psutil.NoSuchProcess):
        process.terminate()
    if not _has_ended(process):
        kill(process)


def kill(process: psutil.Process) -> None:
    """End a process without any chance to clean up (kill -9), and wait for its descendants, which
    have to end by themselves. Errors: `DevnetFault`."""
    family = [process, *descendants(process)]
    with contextlib.suppress(psutil.NoSuchProcess):
        process.kill()
    for one in family:
        with contextlib.suppress(psutil.NoSuchProcess):
            one.resume()  # a paused worker would not notice
        if not _has_ended(one):
            raise DevnetFault(f"process {one.pid} does not end; check whether its disk hangs")


def kill_all(process: psutil.Process) -> None:
    """Kill a process and each of its descendants. Errors: `DevnetFault`."""
    for child in process.children():
        kill_all(child)
    kill(process)


def _has_ended(process: psutil.Process) -> bool:
    """Wait for the end of a process. If another command has started it, it stays a zombie."""
    deadline = time.monotonic() + STOP_MS_MAX / 1_000
    with contextlib.suppress(psutil.NoSuchProcess):
        # Its first thread is a zombie while others still end, and hold its files and ports.
        while process.status() != psutil.STATUS_ZOMBIE or process.num_threads() > 1:
            if time.monotonic() > deadline:
                return False
            time.sleep(END_POLL_MS / 1_000)
    _reap(process.pid)
    return True


def wait_until(
    ready: Callable[[], bool], alive: Callable[[], bool], what: str, log: Path, ms_max: int
) -> None:
    """Wait until `ready()`. Errors: `ProcessDied` and `NotReadyInTime`, with the log's end."""
    deadline = time.monotonic() + ms_max / 1_000
    while not ready():
        if not alive():
            raise ProcessDied(what, log, tail(log))
        if time.monotonic() > deadline:
            waited = f"{what} was not ready in {ms_max // 1_000} s"
            raise NotReadyInTime(f"{waited}. Its log {log} ends with:\n{tail(log)}")
        time.sleep(POLL_MS / 1_000)


def tail(log: Path) -> str:
    """The end of a log file."""
    try:
        with log.open("rb") as file:
            file.seek(0, os.SEEK_END)
            file.seek(max(0, file.tell() - LOG_TAIL_BYTES_MAX))
            return file.read().decode(errors="replace")
    except OSError:
        return ""


def _reap(pid: int) -> None:
    """Collect the exit status of a child, so that no zombie stays behind."""
    with contextlib.suppress(ChildProcessError):
        os.waitpid(pid, os.WNOHANG)
