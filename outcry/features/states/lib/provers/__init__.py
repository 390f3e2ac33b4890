"""Proves the pieces of blocks in local processes, or on a Dask cluster, and trusts no worker.

    check_piece(claim, piece)                       # before the commit; or `Untrue`
    async with open_provers(keys, dask=address_or_none) as provers:
        proofs = await provers.prove(block.claims(), pieces, on_progress)

docs/operations/provers.md says how keys reach workers, and what a dishonest worker can do.
"""

from outcry.features.states.lib.provers._pool import Provers as Provers
from outcry.features.states.lib.provers._pool import ProverStatistics as ProverStatistics
from outcry.features.states.lib.provers._pool import check_block as check_block
from outcry.features.states.lib.provers._pool import check_piece as check_piece
from outcry.features.states.lib.provers._starting import open_provers as open_provers
