"""Has a node's worker build a balance table now: `python balance_table.py node.toml FOLDER`.

A node builds its first one only after ten minutes, and few in a rehearsal run for so long.
"""

import sys
from pathlib import Path

import trio

from outcry.node.config import load_config
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.primitives.evm.balance_table import TABLE_FILE, BalanceTable
from outcry.primitives.runtime.calls import open_child
from outcry.settlement.tables.job import WORKER_MODULE, UpdateJob


async def build(config_file: Path, folder: Path) -> None:
    """Print the number of the rollup block that the table is for."""
    config = load_config(config_file)
    deployment = deployment_of(load_genesis(config.path(config.node.genesis)))
    async with open_child(WORKER_MODULE) as child:
        failure = await child.call(UpdateJob(config.evm.endpoints, deployment, str(folder)))
    if failure:
        sys.exit(failure.decode())
    print(BalanceTable.decode((folder / TABLE_FILE).read_bytes()).number)


if __name__ == "__main__":
    trio.run(build, Path(sys.argv[1]), Path(sys.argv[2]))
