"""A validator reads the positions, finds the weak ones, and proposes their liquidation.

After a restart it continues from its saved progress in the pool's log. If a round of its own is
refused, because another one was first with a position, it finds the rest again with the next block.
"""

from collections.abc import Callable
from functools import partial
from time import monotonic, time_ns
from typing import Final

import structlog
import trio

from outcry.consensus.turns import in_turn
from outcry.exchange import Exchange
from outcry.features.loans.lib.discovery import EXPOSE_MS, LATE_MS, Discovery
from outcry.features.loans.lib.keeper import Keeper
from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.lib.watcher import Watcher, WatcherRecord
from outcry.features.loans.rules import Loans
from outcry.features.loans.service.blocks import Blocks
from outcry.features.loans.service.provers import Provers
from outcry.features.loans.types.actions import Liquidate
from outcry.features.notes.service.account import CarryingAccount
from outcry.features.notes.service.progress import LogProgress
from outcry.features.notes.service.relayer import open_pool
from outcry.features.notes.types.errors import CarrierBondMissing, NoteSpent
from outcry.primitives.bn254.field import to_word
from outcry.primitives.faults import Fault
from outcry.primitives.notes.entries import Round, decode_entry
from outcry.primitives.notes.operations import Quote

log = structlog.get_logger(__name__)

PAGE_ENTRIES: Final = 2_000  # of the log, between two chances to stop
RETRY_S: Final = 1.0  # after a proposal has failed


class Proposer:
    """The task that finds weak positions and proposes their liquidation.

    Without `provers` it only watches. `late` and `overdue` are as of its last look: how many are
    weak for too long, and the secrets that it is to expose.
    """

    def __init__(
        self,
        exchange: Exchange,
        loans: Loans,
        keeper: Keeper,
        account: CarryingAccount,
        progress: LogProgress[WatcherRecord],
    ) -> None:
        self._exchange = exchange
        self._loans = loans
        self._keeper = keeper
        self._account = account
        self._progress = progress
        self.watcher = Watcher(keeper.secret_of)
        self.discovery = Discovery(self.watcher.positions)
        self.provers: Provers | None = None
        self.overdue: list[bytes] = []
        self.late = self.proposals = 0

    async def run(self, blocks: Blocks, is_ready: Callable[[], bool]) -> None:
        """Until cancelled."""
        await self._resume()
        while True:
            next_block = blocks.upcoming
            if is_ready() and self._keeper.holds_key(self._loans.watch):
                await self._look()
                await self._propose_in_turn(blocks)
                if not self.watcher.unread:  # a restart must try those positions again
                    await self._progress.save_if_due(self.watcher.record)
            await next_block.wait()

    async def _resume(self) -> None:
        if saved := await self._progress.load(open_pool(self._exchange)[0].log):
            await trio.to_thread.run_sync(self.watcher.restore, saved)

    async def _look(self) -> None:
        """At the state of one block, however many follow meanwhile."""
        loans, watcher, entries = self._loans, self.watcher, open_pool(self._exchange)[0].entries
        end, time_ms, quote = len(entries), self._exchange.time_ms, loans.quotes.now
        rounds, unpriced = len(loans.rounds.entries), loans.quotes.unpriced(quote) if quote else []
        while watcher.entries < end:
            page = entries[watcher.entries : min(end, watcher.entries + PAGE_ENTRIES)]
            await trio.to_thread.run_sync(watcher.read, page)
            self._progress.advance(page)
        await trio.to_thread.run_sync(self.discovery.look, quote, time_ms, rounds, unpriced)
        self.late = len(self.discovery.weak_for(LATE_MS))
        known = watcher.positions.by_nullifier
        secrets = (known[nullifier].secret for nullifier in self.discovery.weak_for(EXPOSE_MS))
        self.overdue = [to_word(secret) for secret in secrets if secret not in watcher.exposed]

    async def _propose_in_turn(self, blocks: Blocks) -> None:
        """The turns move on with each round."""
        members, quote = self._loans.watch.members(), self.discovery.quote
        if self.provers is None or quote is None or self._account.address not in members:
            return
        rank = in_turn(members, len(self._loans.rounds.entries)).index(self._account.address)
        try:
            if batch := self.discovery.batch(rank):
                await self._propose(self.provers, batch, quote, blocks)
        except Fault as fault:
            log.warning("proposal_failed", code=fault.code, reason=fault.sentence)
            await trio.sleep(RETRY_S)

    async def _propose(
        self, provers: Provers, batch: list[bytes], quote: Quote, blocks: Blocks
    ) -> None:
        """Prove and submit a liquidation round for a batch of positions.

        Errors: `CarrierBusy`, `Untrue`, or the error with which a block would reject the round.
        """
        exchange, liquidator, began = self._exchange, self._account.address, monotonic()
        if not self._account.has_bond():
            raise CarrierBondMissing(
                f"0x{liquidator.hex()} lacks a bond; {CarrierBondMissing.advice}"
            )
        waiting_ms = time_ns() // 1_000_000 - self.discovery.found_ms(batch)
        rounds = len(self._loans.rounds.entries)
        log.info("proposal_begun", positions=len(batch), height=exchange.height)
        proposal = propose(self.watcher.with_paths(batch), quote, exchange.network, liquidator)
        action = proposal.liquidate(await provers.prove(proposal.tasks))
        proved = monotonic()
        try:
            open_pool(exchange)[0].verifier.check(action, liquidator, exchange.height + 1)
        except NoteSpent:
            log.info("proposal_overtaken", positions=len(batch))
            return
        sent = await self._account.seal(action)
        self.proposals += 1
        await blocks.until_executed(partial(self._account.is_over, sent))
        log.info(
            "proposal_ended",
            positions=len(batch),
            entry=self._entry_of(action, rounds),
            waiting_ms=waiting_ms,
            proving_ms=round((proved - began) * 1_000),
            sequencing_ms=round((monotonic() - proved) * 1_000),
        )

    def _entry_of(self, action: Liquidate, rounds: int) -> int | None:
        """The place of its round in the log, behind this many `rounds`; None if it has none."""
        entries, own = open_pool(self._exchange)[0].entries, action.takings[0].nullifier
        for place in self._loans.rounds.entries[rounds:]:
            held = decode_entry(entries[place])
            assert isinstance(held, Round)
            if (held.finder, held.positions[0][0]) == (self._account.address, own):
                return place
        return None
