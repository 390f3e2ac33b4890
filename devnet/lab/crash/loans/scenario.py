"""Private loans around the move of the prices.

async with lending(cluster, viewer, 40, progress) as scenario:
    async with scenario.killing():
        ...                              # prices fall
        await scenario.settle(wait_s)
    report = await scenario.report()
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Final

import trio

from outcry.client import ClientFault, Viewer, text
from outcry.client.transport.polling import poll
from outcry.devnet.check import Finding
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import PriceNotGood
from outcry.devnet.lab.crash.loans import checks
from outcry.devnet.lab.crash.loans.checks import Count, count
from outcry.devnet.lab.crash.loans.logs import BEGUN, ENDED, Line, Logs
from outcry.devnet.lab.crash.loans.people import People, gather
from outcry.devnet.lab.crash.report import HeldRound, LoanReport
from outcry.features.loans.types.responses import RoundView
from outcry.primitives.secp256k1 import checksum_address

KILLABLE_VALIDATORS_MIN: Final = 4  # with fewer the network would stop, so none is killed
ROUNDS_PAGE_ITEMS: Final = 200


@asynccontextmanager
async def lending(
    cluster: Cluster, viewer: Viewer, borrowers: int, progress: Progress
) -> AsyncIterator["LoanScenario"]:
    """Open loans for the given number of borrowers.

    Errors: `NoLoans`, `NotReadyInTime`, and those of `client`.
    """
    async with gather(cluster, await viewer.loans(), borrowers, progress) as people:
        first = await count(viewer, people)
        await people.borrow(first.loans, progress)
        yield LoanScenario(cluster, viewer, people, (first, await count(viewer, people)), progress)


class LoanScenario:
    """The part of a crash that concerns private loans.

    `counts` are from before the people did anything, and from after their loans.
    """

    def __init__(
        self,
        cluster: Cluster,
        viewer: Viewer,
        people: People,
        counts: tuple[Count, Count],
        progress: Progress,
    ) -> None:
        self._cluster = cluster
        self._viewer = viewer
        self._people = people
        self._first, self._before = counts
        self._progress = progress
        self._logs = Logs(cluster)
        self._killed = ""
        self._last_words: list[Line] = []

    @asynccontextmanager
    async def killing(self) -> AsyncIterator[None]:
        """In here the first validator that proposes a round is killed; then it is started again."""
        try:
            async with trio.open_nursery() as nursery:
                if len(self._logs.lines) >= KILLABLE_VALIDATORS_MIN:
                    nursery.start_soon(self._kill)
                yield
                nursery.cancel_scope.cancel()
        finally:
            if self._killed:
                with trio.CancelScope(shield=True):
                    await trio.to_thread.run_sync(self._cluster.start_node, self._killed)

    async def _kill(self) -> None:
        self._killed = await self._logs.kill_a_proposer()
        self._logs.read()
        self._last_words = self._logs.lines[self._killed][-1:]
        self._progress(f"{self._killed} is killed in the middle of its proposal")

    async def settle(self, wait_s: float) -> None:
        """Wait until none of the people's positions is weak, and all is sold.

        Errors: `PriceNotGood`.
        """
        waiting = list(self._people.borrowers)

        async def is_settled() -> bool | None:
            try:
                while waiting:
                    healths = (one.health_percent for one in await waiting[-1].shielded.positions())
                    if any(health is not None and health < 100 for health in healths):
                        return None
                    waiting.pop()
                return None if (await self._viewer.loans()).is_selling else True
            except ClientFault:
                return None

        if not await poll(is_settled, wait_s):
            raise PriceNotGood(
                f"private positions are still weak, or collateral on sale, after {wait_s:g} s; "
                "see outcry lend status"
            )

    async def report(self) -> LoanReport:
        """What has happened. Errors: those of `client`."""
        self._progress("asking all wallets")
        first, before, people = self._first, self._before, self._people
        last = await count(self._viewer, people)
        self._logs.read()
        views = await self._viewer.loans.rounds(limit=ROUNDS_PAGE_ITEMS)
        rounds = [self._held(view) for view in reversed(views) if view.number > before.loans.rounds]
        fees = [one.fee for one in (await self._viewer.notes.pool()).tokens]
        found = [
            checks.conserved(first, last, people, fees, self._money),
            checks.taken_by_the_rules(before, last),
            checks.losses_by_the_rules(before, last, self._money),
            checks.unlinked(first, last, len(people.borrowers)),
            *self._killed_in_the_middle(),
        ]
        return LoanReport(len(people.borrowers), rounds, self._killed or None, found)

    def _killed_in_the_middle(self) -> list[Finding]:
        return [
            Finding(
                f"{self._killed} was killed before its proposal ended",
                line.event == BEGUN,
                f"it had begun to prove {line.positions}",
            )
            for line in self._last_words
        ]

    def _held(self, view: RoundView) -> HeldRound:
        names = {node.evm_address: node.name for node in self._cluster.state.nodes}
        account, token = checksum_address(bytes.fromhex(view.finder[2:])), self._first.loans.token
        liquidator, tokens = names.get(account, account), self._viewer.genesis.exchange.tokens
        lines = (one for one in self._logs.lines.get(liquidator, ()) if one.event == ENDED)
        line = next((one for one in lines if one.entry == view.entry), None)
        return HeldRound(
            number=view.number,
            finder=liquidator,
            positions=view.positions,
            debt=text(view.debt, tokens[token]),
            seized={one.symbol: text(one.units, tokens[one.token]) for one in view.seized},
            health_percent=view.health_percent,
            took_ms=(line.waiting_ms, line.proving_ms, line.sequencing_ms) if line else None,
        )

    def _money(self, token: int, units: int) -> str:
        parameters = self._viewer.genesis.exchange.tokens[token]
        return f"{text(units, parameters)} {parameters.symbol}"
