"""Child processes that work on the node's state as it is at one moment.

The operating system copies only what parent or child changes afterwards (fork). The child touches
nothing else that it inherited: no socket, no database, no lock. It only reads the files of
`storage.file_buffer`, which are a part of the state.
"""

import ctypes
import gc
import os
import signal
from collections.abc import Callable

from outcry.storage.file_buffer import DESCRIPTORS

_DIE_WITH_PARENT = 1  # PR_SET_PDEATHSIG, see prctl(2)
_FIRST_INHERITED = 3  # file descriptors from here on are the node's


def fork_child(work: Callable[[], int], keep: int | None = None) -> int:
    """Start a process that does `work`; its id. It ends with the status that `work` returns, or
    with 1 if that raises. The file descriptor `keep` stays open in it. Errors: OSError."""
    parent, libc = os.getpid(), ctypes.CDLL(None)
    child = os.fork()
    if child:
        return child
    try:
        libc.prctl(_DIE_WITH_PARENT, signal.SIGKILL)  # it holds the memory of the node
        if os.getppid() != parent:
            os._exit(1)  # the node was killed before it could be asked for
        gc.disable()
        first = _FIRST_INHERITED
        for kept in sorted(DESCRIPTORS if keep is None else {keep, *DESCRIPTORS}):
            os.closerange(first, kept)
            first = kept + 1
        os.closerange(first, os.sysconf("SC_OPEN_MAX"))
        os._exit(work())
    finally:
        os._exit(1)
