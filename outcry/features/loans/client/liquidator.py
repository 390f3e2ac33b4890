"""Liquidates the positions whose secrets validators have published, as anybody may."""

from pathlib import Path
from typing import TYPE_CHECKING

from outcry.client.transport.http import Nodes
from outcry.features.loans.client.viewer import round_quote_in
from outcry.features.loans.lib.discovery import batches_of
from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.lib.watcher import Watcher
from outcry.features.notes.client.keys import Prover
from outcry.features.notes.client.log import ProvenLog
from outcry.features.notes.client.progress import CARRYING, HASHING, Stages
from outcry.privacy.statements import LIQUIDATION

if TYPE_CHECKING:
    from outcry.client.trader import Trader


async def liquidate_exposed(
    trader: "Trader", nodes: Nodes, keys: Path | None, progress: Stages
) -> int:
    """Liquidate the exposed positions that are weak, and return their number.

    Each round is made for the prices of its own moment.
    """
    await trader.loans()
    pool = ProvenLog(trader, nodes, progress)
    await pool.catch_up()
    progress(HASHING, 0, 0)
    watcher = await pool.read(lambda: Watcher.of_exposed(pool.entries))
    prover, done = Prover(nodes, pool, keys, progress), set[bytes]()
    if watcher.exposed:
        await prover.ready()
    while True:
        quote, unpriced = round_quote_in(await trader.loans())
        weak = [one for one in watcher.positions.weak(quote, unpriced) if one not in done]
        if not weak:
            return len(done)
        batch = watcher.positions.round_of(batches_of(weak)[0], quote, unpriced)
        proposal = propose(watcher.with_paths(batch), quote, trader.network, trader.address)
        proofs = [await prover.prove(LIQUIDATION, *task) for task in proposal.tasks]
        progress(CARRYING, 0, 0)
        await trader.confirm(await trader.batch([proposal.liquidate(proofs)]))
        done.update(batch)
