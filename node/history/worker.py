"""The indexer's process: `python -m outcry.node.history.worker INDEX NETWORK`.

It takes the steps that `node.history.service` asks for, and ends with its parent. The URL of a
database comes with the first call, because other users can read a command line.
"""

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, Final

import msgspec

from outcry.node.tables import feature_tables
from outcry.primitives.runtime.calls import serve
from outcry.primitives.runtime.collector import collect_rarely
from outcry.primitives.runtime.priority import lower_priority
from outcry.storage import IndexView
from outcry.storage.history.database import SqliteHistory
from outcry.storage.history.indexer import Indexer
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.history.remote import connect

NICENESS: Final = 5  # orders come first, but a busy node still answers queries of its history


def main(path: Path, network: bytes) -> None:
    """Answer each call with the result of the step that it names."""

    def start(*url: Any) -> int:
        chain, tables = IndexView.open(path, network), feature_tables()
        database = connect(path, tables, DatabaseUrl(*url)) if url else SqliteHistory(path, tables)
        indexer = Indexer(chain, network, database)
        steps.update(index=indexer.index, compact=indexer.compact)
        return 0

    steps: dict[str, Callable[..., int]] = {"start": start}
    serve(lambda step, *more: msgspec.msgpack.encode(int(steps[step](*more))), in_threads=False)


if __name__ == "__main__":
    collect_rarely()
    lower_priority(NICENESS)
    main(Path(sys.argv[1]), bytes.fromhex(sys.argv[2]))
