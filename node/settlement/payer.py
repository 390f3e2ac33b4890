"""Has the vault pay the withdrawals that offer the validators' fee.

    await payer.pay_committed(number)       # after sending that rollup block
    payer.note_final(number)                # if the vault has a window
    await payer.pay_due()

The sender of a rollup block pays what the vault allows at once. Validators take turns at the rest
when that block is final. Owners can claim whatever stays unpaid.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import structlog
import trio

from outcry import settlement
from outcry.exchange.types.genesis import Token
from outcry.node.agreement.members import Members
from outcry.node.reading import read
from outcry.node.settlement.rollups import Rollups
from outcry.primitives.faults import RemoteFault
from outcry.settlement.faults import ChainUnreachable
from outcry.storage import QUERY_ROWS_MAX, Index

log = structlog.get_logger(__name__)

PAYERS = 3  # validators that have a turn at the withdrawals of a final rollup block
BACKLOG_ITEMS_MAX = 64  # rollup blocks; later ones are read when these are done
PAYOUTS_LATE_MAX = 64  # a node without a stored position begins this many rollup blocks back


@dataclass
class _Unpaid:
    """The withdrawals of a final rollup block, a bit for each, and this validator's turn."""

    bits: int
    delay_s: float
    since_s: float

    def is_due(self) -> bool:
        return trio.current_time() >= self.since_s + self.delay_s


def published_withdrawals(index: Index, number: int) -> list[settlement.PublishedWithdrawal]:
    """The withdrawals of one of this node's rollup blocks, in order."""
    rows = index.rollup_withdrawals(number, QUERY_ROWS_MAX)
    return [settlement.PublishedWithdrawal(*row[2:]) for row in rows]


class Payer:
    """One validator's payouts. `file` keeps the rollup block up to which it has had its turns."""

    def __init__(
        self,
        chain: settlement.Chain,
        rollups: Rollups,
        index: Index,
        members: Members,
        *,
        tokens: Mapping[int, Token],
        turn_ms: int,
        file: Path | None,
    ) -> None:
        self._chain = chain
        self._rollups = rollups
        self._index = index
        self._members = members
        self._tokens = tokens
        self._turn_s = turn_ms / 1_000
        self._done = settlement.SearchHint(file)
        self._final: int | None = None
        self._scanned = 0
        self._backlog: dict[int, _Unpaid] = {}  # by number, ascending
        self._retry_s = 0.0

    async def pay_committed(self, number: int, *, has_window: bool) -> None:
        """Pay what need not wait of the rollup block that this node has just sent, and of the one
        before it, whose sender may not have got to that."""
        if has_window and not self._rollups.has_guard:
            return
        for each in (number, number - 1):
            chosen = await read(self._chosen, each)
            try:
                left = chosen and chosen & ~await self._chain.claimed(each)
                if left and (each == number or not await self._is_foreign(each)):
                    await self._pay(each, left, may_wait=has_window)
            except RemoteFault as fault:
                _report(each, fault)

    def note_final(self, number: int) -> None:
        """Take the newest rollup block whose window is over."""
        if self._final is None:
            stored = self._done.block
            begin = number - PAYOUTS_LATE_MAX if stored is None else min(stored, number)
            self._scanned = max(0, begin)
        self._final = number

    async def pay_due(self) -> None:
        """Pay one final rollup block at most, so that a backlog delays no commit and no alarm."""
        if self._final is None or trio.current_time() < self._retry_s:
            return
        await self._scan(self._final)
        if (number := self._first_due()) is not None:
            try:
                await self._drop_paid()
                await self._pay_first()
            except RemoteFault as fault:
                self._retry_s = trio.current_time() + self._turn_s
                _report(number, fault)
        done = min(self._backlog, default=self._scanned + 1) - 1
        if done != self._done.block:
            await trio.to_thread.run_sync(self._done.note, done, trio.current_time())

    async def _scan(self, final: int) -> None:
        """Add to the backlog the next final rollup blocks at which this validator has a turn."""
        until = min(final, self._scanned + BACKLOG_ITEMS_MAX - len(self._backlog))
        if until <= self._scanned or not (newest := await read(self._index.rollups, 1)):
            return
        for number in range(self._scanned + 1, min(until, newest[0].number) + 1):
            place, payers = self._members.place, self._members.turns(number)[:PAYERS]
            if place is not None and place in payers and (bits := await read(self._chosen, number)):
                delay_s = payers.index(place) * self._turn_s
                self._backlog[number] = _Unpaid(bits, delay_s, trio.current_time())
            self._scanned = number

    def _first_due(self) -> int | None:
        return next((number for number, one in self._backlog.items() if one.is_due()), None)

    async def _drop_paid(self) -> None:
        """Forget what others have paid, and begin the turns at all later rollup blocks again.

        A validator that works through a backlog is not away, and overtaking it would waste gas.
        """
        claimed, has_progress = await self._chain.claimed_of(list(self._backlog)), False
        for number, one in self._backlog.items():
            has_progress = has_progress or bool(one.bits & claimed[number])
            one.bits &= ~claimed[number]
            if has_progress:
                one.since_s = trio.current_time()
        self._backlog = {number: one for number, one in self._backlog.items() if one.bits}

    async def _pay_first(self) -> None:
        """Use the first turn that has come. It is kept if the chain does not answer."""
        if (number := self._first_due()) is None:
            return
        if not await self._is_foreign(number):
            try:
                await self._pay(number, self._backlog[number].bits, may_wait=False)
            except ChainUnreachable:
                raise
            except RemoteFault as fault:
                _report(number, fault)
        del self._backlog[number]

    async def _is_foreign(self, number: int) -> bool:
        """Whether the vault shows another rollup block than this node's. Older vaults show none,
        and only refuse other withdrawals."""
        if not self._rollups.has_guard:
            return False
        row, content = await read(self._index.rollup, number), await self._chain.content(number)
        return row is None or content != self._rollups.statement(row).content()

    def _chosen(self, number: int) -> int:
        """A bit for each withdrawal of a rollup block that offers the validators' fee."""
        chosen = 0
        for place, item in enumerate(published_withdrawals(self._index, number)):
            wanted = self._tokens[item.token].payout_fee_units
            chosen |= (wanted is not None and item.fee >= wanted) << place
        return chosen

    async def _pay(self, number: int, bits: int, *, may_wait: bool) -> None:
        withdrawals = await read(published_withdrawals, self._index, number)
        await self._chain.pay_out(number, settlement.Payouts(withdrawals, bits, may_wait))


def _report(number: int, fault: RemoteFault) -> None:
    log.warning("payouts_failed", number=number, code=fault.code, reason=fault.sentence)
