"""Runs a command under the system-call filter of a systemd unit, on a machine without systemd.

    python seccomp.py outcry.service outcry node run --config node.toml

`systemd-analyze` expands the groups, and libseccomp builds the filter, as it does for systemd.
This file needs only the standard library, so that any user can run a copy of it.
"""

import ctypes
import errno
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

_ALLOW, _ERRNO = 0x7FFF_0000, 0x0005_0000  # SCMP_ACT_ALLOW and SCMP_ACT_ERRNO of seccomp.h


def settings(unit: str, name: str) -> list[str]:
    """Return the values of a unit's setting, in their order."""
    return re.findall(rf"^{name}=(.*)$", unit, re.MULTILINE)


def allowed_calls(unit: str) -> set[str]:
    """Return the calls of a unit whose first filter is an allow list; see systemd.exec(5)."""
    filters = settings(unit, "SystemCallFilter")
    if not filters or not all(filters) or filters[0].startswith("~"):
        raise ValueError("the unit has no list of allowed system calls")
    allowed = set(_expand("@default"))
    for line in filters:
        named = {call for name in line.removeprefix("~").split() for call in _expand(name)}
        allowed = allowed - named if line.startswith("~") else allowed | named
    return allowed


def _expand(name: str) -> Iterator[str]:
    if name.startswith("@"):
        for member in _groups()[name]:
            yield from _expand(member)
    else:
        yield name


@cache
def _groups() -> dict[str, list[str]]:
    command = ["systemd-analyze", "syscall-filter", "--no-pager"]
    listing = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    paragraphs = (re.sub(r"#.*", "", text).split() for text in listing.split("\n\n"))
    return {words[0]: words[1:] for words in paragraphs if words}


def enter(unit: str) -> None:
    """Put this process and all that it starts under the unit's filter, for good."""
    [error] = settings(unit, "SystemCallErrorNumber")
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    context = ctypes.c_void_p(library.seccomp_init(_ERRNO | getattr(errno, error)))
    for call in allowed_calls(unit):
        number = library.seccomp_syscall_resolve_name(call.encode())
        if number >= 0:  # otherwise this architecture lacks it
            _check(library.seccomp_rule_add_array(context, _ALLOW, number, 0, None))
    _check(library.seccomp_load(context))


def _check(result: int) -> None:
    if result < 0:
        raise OSError(-result, f"libseccomp: {os.strerror(-result)}")


if __name__ == "__main__":
    enter(Path(sys.argv[1]).read_text())
    os.execvp(sys.argv[2], sys.argv[2:])
