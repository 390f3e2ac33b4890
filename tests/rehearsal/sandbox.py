"""Keeps the rehearsal from leaving anything on the machine.

Its processes run in a PID namespace that the kernel empties when the caller ends, however it ends.
Network namespaces and mounts have no names, so they vanish with these processes. Only a folder can
outlive a killed run, and the next run removes that.
"""

import fcntl
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import psutil

SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
FOLDER_PREFIX = "outcry-rehearsal-"
LOCK_NAME = "running"  # locked while the run lives; a folder that is kept on purpose has none

# Changes below /etc and /opt go to memory, and /run has no socket of the machine's services.
# The first argument is the installation.
PRIVATE_FILES = """
resolver=$(cat /etc/resolv.conf || true)
mount -t tmpfs -o mode=755 tmpfs /run
for top in etc opt; do
    mkdir /run/$top /run/$top.work
    mount -t overlay overlay -o lowerdir=/$top,upperdir=/run/$top,workdir=/run/$top.work /$top
done
cp --remove-destination <(echo "$resolver") /etc/resolv.conf
chmod 644 /etc/resolv.conf
mkdir -p /opt/outcry /etc/systemd/system
mount --bind "$1" /opt/outcry
"""


def run_contained(command: list[str], *unshare_options: str, **options: Any) -> int:
    """Run a command with processes and mounts of its own; none of them outlives this call."""
    namespaces = ["unshare", "--pid", "--kill-child", "--mount-proc", *unshare_options]
    reaper = ["bash", "-c", '"$@"; exit', "init"]
    with subprocess.Popen(
        ["setpriv", "--pdeathsig", "KILL", *namespaces, *reaper, *command],
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        umask=0o022,
        **options,
    ) as process:
        try:
            return process.wait()
        finally:
            if process.poll() is None:
                kill_tree(process)


def kill_tree(process: subprocess.Popen[bytes]) -> None:
    """Kill a process and all its descendants, and wait for it."""
    descendants = psutil.Process(process.pid).children(recursive=True)
    process.kill()
    for descendant in descendants:
        with suppress(psutil.NoSuchProcess):
            descendant.kill()
    process.wait()


@contextmanager
def run_folder(parent: Path) -> Iterator[Path]:
    """Create the folder of a run, and remove it afterwards unless `keep` was called."""
    folder = Path(tempfile.mkdtemp(prefix=FOLDER_PREFIX, dir=parent))
    with (folder / "starting").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        (folder / "starting").rename(folder / LOCK_NAME)
        try:
            yield folder
        finally:
            if (folder / LOCK_NAME).exists():
                shutil.rmtree(folder)


def keep(folder: Path) -> None:
    (folder / LOCK_NAME).unlink(missing_ok=True)


def remove_leftovers(parent: Path) -> list[Path]:
    """Remove the folders of this user's killed runs, and return them."""
    removed = []
    for path in parent.glob(f"{FOLDER_PREFIX}*/{LOCK_NAME}"):
        with suppress(BlockingIOError, FileNotFoundError):
            if path.parent.lstat().st_uid != os.geteuid():
                continue
            with path.open() as lock:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                shutil.rmtree(path.parent)
                removed.append(path.parent)
    return removed
