"""The check of `outcry doctor` that the data directory is writable, fast and large enough."""

import errno
import os
import shutil
import time
from pathlib import Path

from outcry.cli.doctor.findings import Finding, fail, ok, warn
from outcry.node.config import Config
from outcry.node.sync.snapshots.resync import HISTORY_PREFIX

FSYNC_ROUNDS = 20
FSYNC_BYTES = 4_096
FSYNC_MS_WARN = 20.0  # one flush delays every vote


def check_disk(config: Config) -> Finding:
    """How long a durable write to the data directory takes, and whether there is room for files."""
    folder = config.path(config.node.data)
    try:
        folder.mkdir(parents=True, exist_ok=True)
        worst, mean = _flush_ms(folder)
        index = config.index_path
        room = shutil.disk_usage(folder).free + (index.stat().st_size if index.exists() else 0)
    except OSError as error:
        what = f"cannot write in {folder}: {error.strerror}"
        return fail("disk", what, _advice(folder, error))
    if history := min(folder.glob(f"{HISTORY_PREFIX}*"), default=None):
        what = f"the node has taken a snapshot, and set its older history aside in {history}"
        return warn("disk", what, "move that folder away, or delete it if you do not need it")
    if room < config.storage.pinned_bytes:
        others = config.storage.pinned_gb
        what = f"there is room for {room // 10**9} GB, and stored files may take {others} GB"
        advice = "lower [storage] pinned_gb, or free disk space: a validator must keep leased files"
        return warn("disk", what, advice)
    what = f"fsync takes {mean:.1f} ms on average, {worst:.1f} ms at worst"
    if mean > FSYNC_MS_WARN:
        return warn(
            "disk", what, "move the data directory to a faster disk: every vote waits for it"
        )
    return ok("disk", what)


def _advice(folder: Path, error: OSError) -> str:
    """What to do about the error of a write in `folder`."""
    match error.errno:
        case errno.ENOSPC if _lacks_inodes(folder):
            return "the file system has no free inodes (see df -i): delete files of other programs"
        case errno.ENOSPC:
            return "the disk is full: free some space or enlarge it, but never delete journal.db"
        case errno.EDQUOT:
            return "raise the disk quota of the user that runs the node, or free some of it"
        case errno.EROFS:
            return "look for disk errors with dmesg, then mount the file system for writing"
        case errno.EACCES | errno.EPERM:
            return "make the user that runs the node the owner of this directory, with write access"
        case errno.EEXIST | errno.ENOTDIR | errno.ENOENT | errno.ELOOP | errno.ENAMETOOLONG:
            return "correct [node] data: it has to name a directory"
    return "look for disk errors with dmesg, and check the user's limits with ulimit -a"


def _lacks_inodes(folder: Path) -> bool:
    """Whether no file can be created on the file system of `folder`, which may not exist yet."""
    usage = os.statvfs(next(path for path in (folder, *folder.parents) if path.exists()))
    return usage.f_files > 0 and usage.f_favail == 0  # Btrfs has no limit, and reports 0 of 0


def _flush_ms(folder: Path) -> tuple[float, float]:
    """The slowest and the mean flush of a small file, in milliseconds."""
    path = folder / f".doctor.{os.getpid()}"
    taken = []
    try:
        with path.open("wb") as file:
            for _ in range(FSYNC_ROUNDS):
                begun = time.perf_counter()
                file.write(bytes(FSYNC_BYTES))
                file.flush()
                os.fsync(file.fileno())
                taken.append((time.perf_counter() - begun) * 1_000)
    finally:
        path.unlink(missing_ok=True)
    return max(taken), sum(taken) / len(taken)
