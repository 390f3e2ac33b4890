"""Checks that the vault has the rollup blocks that validators meant to sign.

    disputes = Disputes(chain, rollups, index, may_send=True)
    is_sound = await disputes.look(last, deep)

Where a network has a window, each rollup block pays nothing until it is over. Every validator
compares all of them with what it computed itself, in order, and disputes the first that differs:
then somebody has the validators' keys.
"""

from typing import Final

import structlog

from outcry.node.faults import OtherHistory
from outcry.node.reading import read
from outcry.node.settlement.rollups import Rollups
from outcry.settlement import Chain, VaultRollup
from outcry.settlement.faults import ChainFault, ChainUnreachable
from outcry.storage import Index, RollupRow

ROWS_PER_LOOK: Final = 64  # rollup blocks compared at once, after an absence

log = structlog.get_logger(__name__)


class Disputes:
    """Compares the vault's rollup blocks with this node's, and sends disputes if `may_send`."""

    def __init__(self, chain: Chain, rollups: Rollups, index: Index, *, may_send: bool) -> None:
        self._chain = chain
        self._rollups = rollups
        self._index = index
        self._may_send = may_send
        self._window_s: int | None = None
        self._compared = 0  # that are final
        self._sound = 0  # that are deep enough to stay
        self._seen: tuple[VaultRollup, int] | None = None
        self._shown: set[int] = set()
        self._prefers_logs = False  # from a failed simulation until the logs fail too
        self.payable = 0
        """The newest one that nobody can dispute any more: by it the vault pays."""

    async def has_window(self) -> bool:
        """Whether rollup blocks can be disputed at all. Errors: those of `settlement.Chain`."""
        if self._window_s is None:
            self._window_s = await self._chain.window_s()
        return self._window_s > 0

    async def look(self, last: VaultRollup, deep: int) -> bool:
        """Compare what is new, of which all up to number `deep` stays on the chain.

        False while something is wrong there: then no other rollup block should follow it.
        Errors: `OtherHistory` when that is final, those of `settlement.Chain`.
        """
        if await self.has_window():
            await self._advance(min(deep, last.number))
        else:
            self.payable = last.number
        newest = await read(self._index.rollups, 1)
        cut = newest[0].number if newest else 0
        await self._compare_history(min(cut, self.payable), last)
        if self._seen == (last, cut):
            return True
        first = max(self._sound, self.payable) + 1
        until = min(cut, last.number, first + ROWS_PER_LOOK - 1)
        for number in range(first, until + 1):
            row = await read(self._index.rollup, number)
            if row is not None and not await self._is_meant(row):
                await self._dispute(row)
                return False
            if number <= deep:
                self._sound = number
        if until == min(cut, last.number):
            self._seen = last, cut
        return True

    async def _advance(self, deep: int) -> None:
        """Find the newest one whose window is over: most often it is the next, or none is."""
        now_s = (await self._chain.head()).time_s

        async def is_over(number: int) -> bool:
            return await self._chain.payable_from(number) <= now_s

        if deep <= self.payable or not await is_over(self.payable + 1):
            return
        low, high = self.payable + 1, deep
        if not self.payable:  # after a start it is near the newest, however many there are
            distance = 1
            while deep - distance > low and not await is_over(deep - distance):
                high, distance = deep - distance - 1, 2 * distance
            low = max(low, deep - distance)
        while low < high:
            middle = (low + high + 1) // 2
            low, high = (middle, high) if await is_over(middle) else (low, middle - 1)
        self.payable = low

    async def _compare_history(self, number: int, last: VaultRollup) -> None:
        """What is final must be what was executed here: a node that has followed a forged past,
        signed by validators of long ago, finds out at the latest now.

        Errors: `OtherHistory`.
        """
        if number == self._compared:
            return
        row, there = await read(self._index.rollup, number), last
        if row is None:
            return  # what came before the snapshot with which this node began
        if number < last.number:
            if await self._is_confirmed(number + 1) or await self._is_confirmed(number):
                self._compared = number
                return
            there, _ = await self._posted(number)
        own = row.height, row.root, row.balance_root
        if own == (there.height, there.state_root, there.balance_root):
            self._compared = number
        elif await self._chain.is_undisputed("last_rollup()"):
            raise OtherHistory(number)
        else:
            log.error(
                "endpoints_disagree",
                next="find out which of the endpoints under [evm] in node.toml is wrong",
            )

    async def _is_confirmed(self, number: int) -> bool:
        """Whether the vault shows, without logs, that it has this node's rollup block `number` and
        the roots of the one before it."""
        before = await read(self._index.rollup, number - 1)
        row = await read(self._index.rollup, number)
        if before is None or row is None or self._prefers_logs or not await self.has_window():
            return False
        statement = self._rollups.statement
        try:
            return await self._chain.confirms_rollup(statement(before), statement(row))
        except ChainUnreachable:  # some endpoints report a revert as a failure of their own
            self._prefers_logs = True
            return False

    async def _posted(self, number: int) -> tuple[VaultRollup, bytes]:
        """A rollup block and its content, from the logs."""
        try:
            return await self._chain.posted_rollup(number)
        except ChainFault:
            self._prefers_logs = False
            raise

    async def _is_meant(self, row: RollupRow) -> bool:
        """Whether the chain has all that was signed here: a withdrawal more is enough to steal."""
        if await self._is_confirmed(row.number):
            return True
        _, content = await self._posted(row.number)
        return content == self._rollups.statement(row).content()

    async def _dispute(self, row: RollupRow) -> None:
        """Sign what was meant; once enough have, the vault ends the exchange at the sight of both.

        An endpoint that lies achieves nothing by it: the vault refuses what it does not have.
        """
        if row.number not in self._rollups.contested:
            log.error(
                "other_rollup_on_chain",
                number=row.number,
                meaning="the validators' keys were stolen, or this node follows a forged history",
            )
        item = await self._rollups.contest(row)
        if item is None:
            return
        arguments = item.statement, item.signers, item.row.absent, item.row.signature
        data = await self._chain.dispute_data(*arguments)
        if row.number not in self._shown:  # thieves may have taken the coins for gas, too
            self._shown.add(row.number)
            log.error(
                "dispute_ready",
                to=self._chain.deployment.vault,
                data="0x" + data.hex(),
                next="make sure that somebody sends this transaction, from any wallet: it ends the "
                "exchange and saves all balances",
            )
        if self._may_send:
            await self._chain.send(data)
            log.error(
                "rollup_disputed",
                number=row.number,
                next="tell traders to take their money out: outcry exit",
            )
