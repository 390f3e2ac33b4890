"""The limit on this process's open files and connections.

    raise_open_files()      # at the start
    open_files_max()        # what to derive bounds on connections from

Many systems begin with 1,024 and let a process ask for more. Files, databases and connections share
the limit: beyond it nothing can be opened, not even a snapshot to save.
"""

import resource
from contextlib import suppress
from typing import Final

OPEN_FILES_WANTED: Final = 65_536  # more than all bounds on connections and files together


def open_files_max() -> int:
    """The limit that is in force."""
    limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return OPEN_FILES_WANTED if limit == resource.RLIM_INFINITY else limit


def raise_open_files() -> int:
    """Ask for as many as the system allows, up to `OPEN_FILES_WANTED`; the limit then in force."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = OPEN_FILES_WANTED if hard == resource.RLIM_INFINITY else min(hard, OPEN_FILES_WANTED)
    if soft != resource.RLIM_INFINITY and soft < wanted:
        with suppress(ValueError, OSError):  # some systems allow less than they say
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
    return open_files_max()
