"""The checks of `outcry doctor` that the data directory is writable, fast and large enough."""

import errno
import os
import shutil
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.cli.output import size_text
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import Config
from outcry.node.files.space import DiskSpace, chain_bytes
from outcry.node.sync.snapshots.resync import HISTORY_PREFIX
from outcry.primitives.faults import Fault
from outcry.storage import DAY_MS, IndexView
from outcry.storage.faults import SchemaOutdated
from outcry.storage.history.space import HistoryExtent

FSYNC_ROUNDS = 20
FSYNC_BYTES = 4_096
FSYNC_MS_WARN = 20.0  # one flush delays every vote
MEASURED_MS_MIN = 3_600_000  # with less history, its growth is assumed instead of measured
ASSUMED_ORDERS_PER_SECOND = 100
ORDER_BYTES = 2_000  # of blocks and history; see docs/benchmarks.md
ORDER_BLOCK_BYTES = 1_600  # of those are in blocks, which are never in PostgreSQL
HISTORY_DAYS_WARN = 1  # if less history fits, traders soon miss their orders
ARCHIVE_DAYS_WARN = 30  # until an archive's disk is full


def check_disk(config: Config) -> Finding:
    """How long a durable write to the data directory takes, and whether there is room for files."""
    folder = config.path(config.node.data)
    try:
        folder.mkdir(parents=True, exist_ok=True)
        worst, mean = _flush_ms(folder)
        room = shutil.disk_usage(folder).free + _index_bytes(config.index_path)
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


def check_history(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]:
    """How many days of blocks and history fit on the disk, or how many days an archive has left."""
    try:
        disk = DiskSpace.measure(config.path(config.node.data))
    except OSError:
        return  # `check_disk` reports this
    try:
        stored, daily = _stored_history(config, genesis)
    except SchemaOutdated:  # the predecessor will convert it
        stored, daily = _index_bytes(config.index_path), 0
    except Fault as fault:
        yield replace(blamed("history", fault), state="warn")
        return
    is_remote = bool(config.storage.history)
    kept, order_bytes = ("blocks", ORDER_BLOCK_BYTES) if is_remote else ("history", ORDER_BYTES)
    if is_measured := daily > 0:
        rate = f"its average of {size_text(daily)} a day"
    else:
        daily = ASSUMED_ORDERS_PER_SECOND * order_bytes * DAY_MS / 1_000
        rate = f"{ASSUMED_ORDERS_PER_SECOND} orders a second"
    if config.storage.keep == "all":
        days, days_min = disk.free_bytes / daily, ARCHIVE_DAYS_WARN
        what = f"this archive fills the disk in {days:,.1f} days at {rate}"
    else:
        days, days_min = max(0, stored + disk.spare_bytes) / daily, HISTORY_DAYS_WARN
        what = f"the disk holds {days:,.1f} days of {kept} at {rate}"
    if is_remote:
        what += ", not counting the history in PostgreSQL"
    if disk.is_low or (is_measured and days < days_min):
        free, snapshots = size_text(disk.free_bytes), size_text(disk.snapshot_bytes)
        what += f"; {free} are free, and snapshots take {snapshots}"
        yield warn("history", what, "delete other files on this disk, or enlarge it")
    else:
        yield ok("history", what)


def _stored_history(config: Config, genesis: NetworkGenesis | None) -> tuple[int, float]:
    """Return the bytes of blocks and history, and their daily growth, or 0 if it is not known."""
    if genesis is None or not config.index_path.exists():
        return 0, 0
    with IndexView.open_untouched(config.index_path, genesis.network_id()) as view:
        found, oldest, newest = view.statistics(), view.oldest(), view.newest()
    row_bytes = 0 if config.storage.history else found.history_bytes
    stored = chain_bytes(found) + row_bytes
    if oldest is None or newest is None or newest.time_ms == oldest.time_ms:
        return stored, 0
    extent = HistoryExtent.read(config.index_path) if row_bytes else None
    blocks_ms = newest.time_ms - oldest.time_ms
    rows_ms = blocks_ms if extent is None else max(blocks_ms, newest.time_ms - extent.time_ms)
    if rows_ms < MEASURED_MS_MIN:
        return stored, 0
    return stored, DAY_MS * (chain_bytes(found) / blocks_ms + row_bytes / rows_ms)


def _index_bytes(index: Path) -> int:
    """Return the size of the files of an index, with its segments and its history."""
    size = 0
    for pattern in (f"{index.name}*", f"{index.name}*/*"):
        for path in index.parent.glob(pattern):
            with suppress(FileNotFoundError):  # it was pruned just now
                size += path.stat().st_size
    return size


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
