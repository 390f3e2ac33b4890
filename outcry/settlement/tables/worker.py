"""The process that updates a node's balance table from the chain; see `node.settlement.tables`.

It reads the vault as `outcry exit` does, so the table does not depend on how much history the node
has. For a validator it also decides when the table is to be published on the chain.

A table on the chain is not signed. So a validator ignores one that lacks a waiting deposit or an
unpaid withdrawal, or contradicts its own log of the pool.
"""

import random
import time
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import msgspec
from web3.types import RPCEndpoint, RPCResponse

from outcry.primitives.evm.balance_table import TABLE_FILE, BalanceTable
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.calls import serve
from outcry.primitives.runtime.durable import remove_unfinished, replace_file
from outcry.primitives.runtime.priority import lower_priority
from outcry.settlement import publication
from outcry.settlement._claimed import NUMBERS_PER_CALL_MAX, read_claimed
from outcry.settlement.endpoints import Endpoints
from outcry.settlement.faults import ChainContradiction, TableUnusable
from outcry.settlement.rebuild import Rebuild
from outcry.settlement.tables.files import SavedProgress
from outcry.settlement.tables.job import OUTGOING_FILE, UpdateJob
from outcry.settlement.tables.published import adopt_published, published_tables

LOGS_TO_TABLE_RATIO = 32  # a table is published when the logs since the last are so much longer,
LOG_BYTES_MIN = 8_000_000  # and at least so long
TURN_UPDATES = 3  # each validator has so many updates to publish it, before the next one does
RETRY_UPDATES = 48  # between two turns of a validator, while nobody succeeds
SEARCH_PAGES_MAX = 10_000  # of logs; a table that was published earlier is not found
NICENESS = 10
RECORD_FILE = "updates.json"


class _Record(msgspec.Struct):
    """What one update leaves for the next. Without it, a publication only comes later.

    number           the last rollup block that was read
    paid             rollup blocks whose withdrawals were all paid then
    published_block  the block of the rollup block of the newest table on the chain
    log_bytes        for each update since: the block of its last rollup block, and the bytes read
    waited           updates since a publication became due
    """

    number: int = 0
    paid: set[int] = set()
    published_block: int = 0
    log_bytes: list[tuple[int, int]] = []
    waited: int = 0


class _PacedEndpoints(Endpoints):
    """Endpoints that leave most of a provider's rate limit to the node."""

    request_pause_s = 0.0

    def make_request(self, method: RPCEndpoint, params: Any) -> RPCResponse:
        time.sleep(self.request_pause_s)
        return super().make_request(method, params)


def update(job: UpdateJob) -> None:
    """Update the table in the job's folder. Errors: those of `Rebuild.follow`, OSError."""
    place = job.deployment.chain_id, job.deployment.vault
    with closing(_PacedEndpoints(job.endpoints, *place)) as endpoints:
        endpoints.request_pause_s = job.request_pause_s
        _Update(job, Rebuild(endpoints.web3(), job.deployment)).run()


class _Update:
    """One update of a node's table."""

    def __init__(self, job: UpdateJob, rebuild: Rebuild) -> None:
        self._job, self._rebuild, self._folder = job, rebuild, Path(job.folder)
        self._progress = SavedProgress(rebuild, self._folder / TABLE_FILE)
        self._record = _Record()
        with suppress(FileNotFoundError, ValueError, msgspec.DecodeError):
            data = (self._folder / RECORD_FILE).read_bytes()
            self._record = msgspec.json.decode(data, type=_Record)

    def run(self) -> None:
        self._folder.mkdir(exist_ok=True)
        remove_unfinished(self._folder)
        self._progress.resume()
        if not self._rebuild.number:
            adopt_published(self._rebuild)
        self._follow()
        self._drop_paid()
        self._progress.save()
        try:
            if self._job.place is not None:
                self._plan_publication(self._job.place)
        finally:
            replace_file(self._folder / RECORD_FILE, msgspec.json.encode(self._record))

    def _follow(self) -> None:
        """Read the new logs. If some are missing, the second try begins at the last one found.

        A third try begins at the vault's first log, because somebody else's table may be the cause.
        """
        self._rebuild.on_page = self._progress.save_if_due
        for _ in range(2 if self._rebuild.unchecked else 1):
            with suppress(ChainContradiction):
                list(self._rebuild.follow())
                return
        list(self._rebuild.follow())

    def _drop_paid(self) -> None:
        """Drop the withdrawals that were paid at two updates: a reorganisation can undo a claim.

        Of those that have stayed unpaid, only a sample is looked up.
        """
        rebuild, record = self._rebuild, self._record
        lists = rebuild.withdrawals
        old = [number for number in lists if number <= record.number and number not in record.paid]
        skipped = random.sample(old, max(0, len(old) - NUMBERS_PER_CALL_MAX))
        claimed = read_claimed(rebuild.web3, rebuild.deployment.vault, lists.keys() - skipped)
        paid = {
            number
            for number, bits in claimed.items()
            if bits.bit_count() == len(publication.read([lists[number]]).withdrawals)
        }
        for number in paid & record.paid:
            del lists[number]
        record.number, record.paid = rebuild.number, paid - record.paid

    def _plan_publication(self, place: int) -> None:
        """Keep a copy of the table in `OUTGOING_FILE` while this validator is to publish it."""
        rebuild, record, outgoing = self._rebuild, self._record, self._folder / OUTGOING_FILE
        if rebuild.log_bytes:
            record.log_bytes.append((rebuild.block, rebuild.log_bytes))
        if self._is_due():
            record.waited += 1
            ahead = (place - record.published_block) % self._job.validators
            if rebuild.unchecked:  # validators that have read all logs go first
                ahead += self._job.validators
            late = record.waited - 1 - ahead * TURN_UPDATES
            if late < 0 or late % RETRY_UPDATES >= TURN_UPDATES:
                outgoing.unlink(missing_ok=True)
                return
            self._find_published()
        if not self._is_due():
            record.waited = 0
            outgoing.unlink(missing_ok=True)
        elif not outgoing.exists():  # else its first parts may be on the chain already
            replace_file(outgoing, (self._folder / TABLE_FILE).read_bytes())

    def _is_due(self) -> bool:
        read = sum(size for _, size in self._record.log_bytes)
        table = self._folder / TABLE_FILE
        return read >= LOG_BYTES_MIN and read >= LOGS_TO_TABLE_RATIO * table.stat().st_size

    def _find_published(self) -> None:
        """Note the newest complete table on the chain."""
        record, vault = self._record, (self._rebuild.web3, self._rebuild.deployment)
        for table in published_tables(*vault, lambda: record.published_block, SEARCH_PAGES_MAX):
            if self._is_complete(table):
                record.published_block = table.block
                record.log_bytes = [one for one in record.log_bytes if one[0] > table.block]
                (self._folder / OUTGOING_FILE).unlink(missing_ok=True)

    def _is_complete(self, table: BalanceTable) -> bool:
        """Whether a table is valid, and has the pool's log and unpaid withdrawals of our own."""
        ours = self._rebuild
        theirs = Rebuild(ours.web3, ours.deployment)
        try:
            theirs.adopt(table)
        except TableUnusable:
            return False
        missing = {
            number: len(publication.read([data]).withdrawals)
            for number, data in ours.withdrawals.items()
            if number <= table.number and table.withdrawals.get(number) != data
        }
        claimed = read_claimed(ours.web3, ours.deployment.vault, missing)
        entries = theirs.balances.entries
        return entries == ours.balances.entries[: len(entries)] and all(
            claimed[number].bit_count() == count for number, count in missing.items()
        )


def _answer(job: Any) -> bytes:
    """Do an update; return the reason if it fails, or else nothing."""
    try:
        update(msgspec.convert(job, UpdateJob))
    except (RemoteFault, OSError) as error:
        return str(error).encode()
    return b""


if __name__ == "__main__":
    lower_priority(NICENESS)
    serve(_answer)
