"""Takes from a process what macOS or Windows lack, and runs commands there until one fails.

It also has Windows' rules for files: an open one is neither replaced nor deleted, and no folder is
opened. Libraries that choose their calls by the system's name are imported before.
"""

import mmap
import os
import shlex
import shutil
import signal
import socket
import sys
import time
import warnings
from importlib import import_module
from pathlib import Path

LIBRARIES = "asyncio ctypes filelock getpass subprocess trio anyio typer prompt_toolkit"
MODULES = "fcntl resource pwd grp termios tty pty readline syslog curses sha3"
NAMES = {
    os: "fork register_at_fork sched_getaffinity sched_setaffinity getuid geteuid getgid setsid "
    "killpg nice sysconf statvfs getloadavg pread pwrite fdatasync fchmod chown mkfifo pipe2 "
    "posix_fadvise posix_fallocate memfd_create eventfd pidfd_open sendfile getrandom "
    "O_DIRECTORY O_CLOEXEC O_NOFOLLOW O_NONBLOCK O_TMPFILE O_DIRECT O_SYNC",
    signal: "SIGKILL SIGHUP SIGPIPE SIGALRM SIGUSR1 SIGUSR2 SIGSTOP SIGCONT SIGWINCH SIGCHLD "
    "alarm setitimer pthread_sigmask",
    socket: "SO_REUSEPORT TCP_CORK TCP_QUICKACK TCP_KEEPIDLE TCP_USER_TIMEOUT MSG_DONTWAIT",
    mmap: "MAP_PRIVATE MAP_SHARED MAP_ANONYMOUS PROT_READ PROT_WRITE",
    time: "clock_gettime tzset",
}


def take_away():
    for library in LIBRARIES.split():
        import_module(library)
    sys.modules |= dict.fromkeys(MODULES.split())
    for module, names in NAMES.items():
        for name in names.split():
            vars(module).pop(name, None)
    shutil._use_fd_functions = False  # as on Windows
    warnings.filterwarnings("error", category=EncodingWarning, module="outcry")
    sys.addaudithook(refuse)


def refuse(event, arguments):
    if event == "ctypes.dlopen" and sys.argv[1] != "private":
        raise OSError("Windows has neither libc nor the kernel of private payments")
    if event == "open":
        path = str(arguments[0])
        if path.startswith(("/proc/", "/sys/")) or os.path.isdir(path):
            raise PermissionError(f"{path} cannot be opened")
    if event in {"os.rename", "os.remove"}:
        opened = {os.path.realpath(link) for link in Path("/proc/self/fd").iterdir()}
        if opened & {os.path.realpath(str(path)) for path in arguments[:2]}:
            raise PermissionError(f"{arguments[0]} is open")


def run(lines):
    from outcry.cli.main import main

    for line in lines:
        sys.argv[1:] = shlex.split(line)
        try:
            main()
        except SystemExit as end:
            if end.code:
                print(f"ended: outcry {line}", file=sys.stderr)
                raise
