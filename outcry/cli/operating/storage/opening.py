"""Opens a node's index for the `outcry storage` commands."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.node import Config
    from outcry.storage import Index, IndexView


@contextmanager
def open_view(path: Path) -> "Iterator[tuple[Config, IndexView]]":
    """The node's index for reading, also while the node runs. Errors: those of configuration and
    index."""
    settings, file, network = locate_index(path)
    from outcry.storage import IndexView

    with IndexView.open(file, network, pinned_bytes_max=settings.storage.pinned_bytes) as view:
        yield settings, view


@contextmanager
def open_index(path: Path) -> "Iterator[Index]":
    """The node's index for this command alone. Errors: those of `open_view`, and `IndexInUse`."""
    settings, file, network = locate_index(path)
    from outcry.node.sync.snapshots.resync import require_index
    from outcry.node.tables import feature_tables
    from outcry.storage import Index

    require_index(settings, network)
    index = Index.open(
        file,
        network,
        tables=feature_tables(),
        history_url=settings.history_url,
        pinned_bytes_max=settings.storage.pinned_bytes,
    )
    try:
        yield index
    finally:
        index.close()


def locate_index(path: Path) -> "tuple[Config, Path, bytes]":
    """A configuration, the path of its index, and the id of its network."""
    from outcry.cli.operating.stored_node import load_node

    settings, genesis = load_node(path)
    return settings, settings.index_path, genesis.network_id()
