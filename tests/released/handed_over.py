"""Writes the state of a stored network as the predecessor would hand it over.

    .venv/predecessor/.venv/bin/python -P tests/released/handed_over.py NETWORK FILE

Only the predecessor runs this. It executes the stored blocks of an unpacked network, and then
some empty ones under each later version that it knows.
"""

import lzma
import sys
from dataclasses import replace
from pathlib import Path

from outcry.exchange import BlockInput
from outcry.node.audit.replay import new_execution
from outcry.node.execution.state import write_state
from outcry.node.genesis.document import load_genesis
from outcry.node.tables import feature_tables
from outcry.storage import Index

SUCCESSOR_VERSION = 10
BLOCKS_PER_VERSION = 3

if __name__ == "__main__":
    network, file = map(Path, sys.argv[1:])
    genesis = load_genesis(network / "genesis.json")
    execution = new_execution(genesis)
    path = network / "nodes" / "v1" / "data" / "index.db"
    with Index.open(path, genesis.network_id(), tables=feature_tables()) as index:
        execution.replay(index)
    exchange = execution.exchange
    for version in range(exchange.version + 1, SUCCESSOR_VERSION):
        for _ in range(BLOCKS_PER_VERSION):
            block = BlockInput(exchange.height + 1, exchange.time_ms + 1_000, (), version=version)
            exchange.apply(block)
    state = replace(execution.state, successor_version=SUCCESSOR_VERSION)
    file.write_bytes(lzma.compress(write_state(state)))
