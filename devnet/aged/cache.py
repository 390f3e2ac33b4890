"""Keeps generated aged networks, and copies one into a state directory.

    install_aged(cluster.layout, Plan(), AgedSize(), print)
    cluster.up(Plan())

A cached network never runs. Its checksum is written last, and covers its files and the code that
defines their contents. So one that is unfinished, damaged or stale is generated again.
"""

import hashlib
import mmap
import os
import shutil
from dataclasses import replace
from pathlib import Path

from outcry.devnet.aged.size import AgedSize
from outcry.devnet.cluster import Progress
from outcry.devnet.faults import AgedNetworkFailed
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import LOOPBACK
from outcry.primitives.runtime.durable import replace_file
from outcry.privacy.cache import cache_folder, turn_at

UNFINISHED_NAME = "aged.unfinished"  # marks a state directory while it is being filled
SOURCES = (
    "consensus/**/*.py",
    "devnet/aged/*.py",
    "devnet/creation.py",
    "devnet/funding.py",
    "devnet/markets.py",
    "exchange/**/*.py",
    "features/*/rules.py",
    "features/*/rules/**/*.py",
    "features/*/types.py",
    "features/*/types/**/*.py",
    "node/execution/*.py",
    "node/genesis/*.py",
    "node/sync/snapshots/*.py",
    "node/validators/*.py",
    "primitives/**/*.py",
    "settlement/artifacts/*.json",
    "settlement/embedded/*.py",
    "storage/**/*.py",
)
_PACKAGE = Path(__file__).parents[2]  # not resolved: in a checkout, `devnet` is a link
_NAME_DIGITS = 16


def install_aged(layout: Layout, plan: Plan, size: AgedSize, progress: Progress) -> None:
    """Put a stopped aged network into an empty directory; generate it if the cache lacks it.

    Errors: `AgedNetworkFailed`, and those of `generate`.
    """
    if plan.evm_kind != "embedded":
        raise AgedNetworkFailed("an aged network needs the embedded chain; leave out --evm")
    plan = replace(plan, markets=list(plan.markets), has_outside_pools=False, has_chains=False)
    name = hashlib.sha256(repr((plan, size)).encode()).hexdigest()[:_NAME_DIGITS]
    cached = cache_folder() / "aged" / name
    try:
        _check_unused(layout)
        progress(f"looking for an aged network in {cached}")
        with turn_at(cached):
            _refresh(cached, plan, size, progress)
            _check_unused(layout)  # another command may have filled it meanwhile
            progress(f"copying the aged network to {layout.root}")
            _copy(cached, layout)
    except OSError as error:
        raise AgedNetworkFailed(f"the aged network cannot be written: {error}") from None


def _check_unused(layout: Layout) -> None:
    is_unfinished = (layout.root / UNFINISHED_NAME).exists() and not layout.exists()
    if not is_unfinished and layout.root.exists() and any(layout.root.iterdir()):
        raise AgedNetworkFailed(f"{layout.root} is not empty; choose another --dir")


def _refresh(cached: Path, plan: Plan, size: AgedSize, progress: Progress) -> None:
    """Generate the network, unless the cached one has the right checksum."""
    checksum, sources = cached.with_suffix(".checksum"), _digest(_PACKAGE, *SOURCES)
    if checksum.exists() and checksum.read_bytes() == sources + _digest(cached, "**/*"):
        return
    from outcry.devnet.aged.generation import generate  # py-evm takes seconds to import

    progress("generating it, which can take minutes")
    if cached.exists():
        shutil.rmtree(cached)
    cached.mkdir(parents=True)
    generate(Layout(cached / "network"), cached / "data", plan, size, progress)
    replace_file(checksum, sources + _digest(cached, "**/*"))


def _digest(root: Path, *patterns: str) -> bytes:
    """Hash the names and contents of the files that match."""
    total = hashlib.sha256()
    for path in sorted(path for one in patterns for path in root.glob(one) if path.is_file()):
        total.update(bytes(path.relative_to(root)))
        with path.open("rb") as file:
            total.update(hashlib.file_digest(file, "sha256").digest())
    return total.digest()


def copy_data(data: Path, node: Path) -> None:
    """Copy a generated index and snapshot into the directory of a node."""
    shutil.copytree(data, node / "data", copy_function=_copy_by_pages, dirs_exist_ok=True)


def _copy_by_pages(source: str, target: str) -> None:
    """Write a file in small pieces, as SQLite does.

    Linux caches a large write as one unit, and later counts all of it as written for any change.
    """
    with open(source, "rb") as original, open(target, "wb", buffering=mmap.PAGESIZE) as copy:
        shutil.copyfileobj(original, copy, mmap.PAGESIZE)
    shutil.copystat(source, target)


def _copy(cached: Path, layout: Layout) -> None:
    """Fill the directory, which counts as a network only once it has its description."""
    source, marker = Layout(cached / "network"), layout.root / UNFINISHED_NAME
    layout.root.mkdir(parents=True, exist_ok=True)
    replace_file(marker, b"")
    for path in source.root.iterdir():
        target = layout.root / path.name
        if path.is_dir():
            shutil.rmtree(target, ignore_errors=True)
            shutil.copytree(path, target)
        elif path != source.cluster:
            shutil.copy(path, target)
    state = source.load()
    # All copies have the same keys, so none may listen at the addresses in their genesis.
    state.evm = f"http://{LOOPBACK}:0"
    for node in state.nodes:
        node.api, node.p2p = state.evm, f"/ip4/{LOOPBACK}/tcp/0/p2p/{node.peer_id}"
        copy_data(cached / "data", layout.node(node.name))
    os.sync()
    layout.save(state)
    marker.unlink()
