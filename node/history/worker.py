"""The indexer's process: `python -m outcry.node.history.worker INDEX NETWORK`.

It takes the steps that `node.history.service` asks for, and ends with its parent.
"""

import sys
from pathlib import Path

import msgspec

from outcry.node.tables import feature_tables
from outcry.primitives.runtime.calls import serve
from outcry.storage import IndexView
from outcry.storage.history.database import HistoryDatabase
from outcry.storage.history.indexer import Indexer


def main(path: Path, network: bytes) -> None:
    """Answer each call with the result of the step that it names."""
    chain, database = IndexView.open(path, network), HistoryDatabase(path, feature_tables())
    indexer = Indexer(chain, network, database)
    steps = {"start": lambda: 0, "index": indexer.index, "compact": indexer.compact}
    serve(lambda step: msgspec.msgpack.encode(int(steps[step]())), in_threads=False)


if __name__ == "__main__":
    main(Path(sys.argv[1]), bytes.fromhex(sys.argv[2]))
