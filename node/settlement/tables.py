"""Keeps a balance table for emergency exits, and offers it as a file of this node.

A child process updates the table every hour; no request can cause that work. The file is pinned, so
the API, Bitswap and the operator's IPFS daemon serve it like any other. Validators take turns at
publishing it on the chain, when `settlement.tables.worker` finds that due.
"""

from pathlib import Path
from typing import TYPE_CHECKING

import structlog
import trio

from outcry.node.settlement.gas_account import ROLLUP_GAS, ROLLUPS_MIN
from outcry.primitives.evm.anchors import PART_BYTES_MAX
from outcry.primitives.evm.balance_table import TABLE_FILE, BalanceTable, table_parts
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.calls import FAILURES, WorkerFailed, open_child, reason_of
from outcry.settlement.tables.job import OUTGOING_FILE, WORKER_MODULE, UpdateJob
from outcry.storage import StorageFault, import_file

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.node.node import Node
    from outcry.settlement import Chain

log = structlog.get_logger(__name__)

FIRST_UPDATE_S = 600  # after a start
UPDATE_INTERVAL_S = 3_600
REQUEST_PAUSE_S = 0.25  # before each request of an update, if the endpoint is a provider's
PART_GAS = 1_000_000
GAS_SHARE_MAX = 0.5  # of the account's coins; a table that costs more is left to the next validator
TABLE_PIN = "balance-table"
TABLES_FOLDER = "tables"

_UPDATE_FAILURES: tuple[type[Exception], ...] = (*FAILURES, RemoteFault, StorageFault)


class BalanceTables:
    """The service that updates, pins and publishes a node's balance table."""

    def __init__(self, node: "Node", chain: "Chain") -> None:
        self._node, self._chain = node, chain
        self._folder = node.config.path(node.config.node.data) / TABLES_FOLDER

    async def run(self) -> None:
        """Update the table until cancelled, unless the operator has turned that off."""
        await trio.sleep(FIRST_UPDATE_S)
        while self._node.config.evm.balance_table != "off":
            if self._node.rollups.settled:
                await self.update()
            await trio.sleep(UPDATE_INTERVAL_S)

    async def update(self) -> None:
        """Update and pin the table, and publish it if that is due. A failure is only logged."""
        job, outgoing = self._job(), self._folder / OUTGOING_FILE
        try:
            async with open_child(WORKER_MODULE) as child:
                if failure := await child.call(job):
                    raise WorkerFailed(failure.decode(errors="replace"))
            await trio.to_thread.run_sync(self._pin)
            self._node.pruning.request()
            if job.place is not None and (parts := await trio.to_thread.run_sync(_parts, outgoing)):
                await self._publish(parts)
        except* _UPDATE_FAILURES as errors:
            log.warning(
                "balance_table_failed",
                reason=reason_of(errors),
                next="if this repeats, check the disk, and that the endpoint has the vault's logs",
            )

    def _job(self) -> UpdateJob:
        evm, members = self._node.config.evm, self._node.members
        places, own = sorted(members.peers().values()), members.place
        is_publisher = evm.balance_table == "publish" and own in places
        return UpdateJob(
            evm.endpoints,
            self._chain.deployment,
            str(self._folder),
            place=places.index(own) if is_publisher and own is not None else None,
            validators=len(places),
            request_pause_s=REQUEST_PAUSE_S if self._chain.is_thrifty else 0.0,
        )

    def _pin(self) -> None:
        with (self._folder / TABLE_FILE).open("rb") as file, self._node.index.pins.draft() as draft:
            draft.keep(TABLE_PIN, import_file(file, draft))

    async def _publish(self, parts: list[bytes]) -> None:
        """Publish a table, unless the coins are needed for rollup blocks."""
        if self._node.gas_account is None:
            return
        account, gas = await self._node.gas_account.look(), len(parts) * PART_GAS
        if gas > GAS_SHARE_MAX * (account.rollups - ROLLUPS_MIN) * ROLLUP_GAS:
            advice = f"send coins of the chain to {account.account}"
            log.warning("balance_table_not_published", gas=gas, next=advice)
            return
        await self._chain.publish_table(parts)
        log.info("balance_table_published", parts=len(parts))


def _parts(path: Path) -> list[bytes]:
    """Return the parts of the table that is to be published, if any. A damaged one is deleted."""
    try:
        data = path.read_bytes()
        BalanceTable.decode(data)
    except (FileNotFoundError, ValueError):
        path.unlink(missing_ok=True)
        return []
    return table_parts(data, PART_BYTES_MAX)
