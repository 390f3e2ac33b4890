"""Checks that the vault has the rollup blocks that validators meant to sign.

    disputes = Disputes(chain, rollups, index, may_send=True)
    is_sound = await disputes.look(last, deep)

Where a network has a window, each rollup block pays nothing until it is over. Every validator
compares all of them with what it computed itself, in order, and disputes the first that differs:
then somebody has the validators' keys. A dispute needs a quorum's signatures on the true rollup
block, or else on an objection. Without a window there is only the alert. The third vault takes
disputes through its guard, and also the alarms of `node.alarms`, which need no quorum.
"""

from typing import Final

import structlog

from outcry.node.faults import OtherHistory
from outcry.node.reading import read
from outcry.node.settlement.foreign import ForeignRollup
from outcry.node.settlement.pending import founding_statement
from outcry.node.settlement.rollups import Rollups
from outcry.node.settlement.signers import Signers
from outcry.primitives.evm.anchors import OBJECTION
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Chain, VaultRollup
from outcry.settlement.faults import ChainFault, ChainUnreachable
from outcry.storage import Index, RollupRow

ROWS_PER_LOOK: Final = 64  # rollup blocks compared at once, after an absence
OBJECT_AFTER_S: Final = 180  # or a quarter of a short window: time to get the true rollup block

log = structlog.get_logger(__name__)


class Disputes:
    """Compares the vault's rollup blocks with this node's, and sends disputes if `may_send`."""

    def __init__(self, chain: Chain, rollups: Rollups, index: Index, *, may_send: bool) -> None:
        self._chain = chain
        self._rollups = rollups
        self._index = index
        self._may_send = may_send
        self._has_guard = rollups.has_guard
        self._chain_s = 0  # the time of the chain's newest block, if there is a window
        self._checked: int | None = None  # against the logs, if there is no window
        self._compared = 0  # that are final
        self._sound = 0  # that are deep enough to stay
        self._seen: tuple[VaultRollup, int] | None = None
        self._differing: RollupRow | None = None  # it is kept once the vault's is final
        self._shown: set[int] = set()
        self._prefers_logs = False  # from a failed simulation until the logs fail too
        self.payable = 0
        """The newest one that nobody can dispute any more: by it the vault pays."""
        self.window_s: int | None = None
        """For how long a rollup block can be disputed; None until the vault has answered."""
        self.foreign: ForeignRollup | None = None
        """The vault's first rollup block that this node has not cut, or the disputed one."""

    @property
    def forged(self) -> int:
        """The number of the vault's first rollup block that this node's blocks contradict, or 0."""
        if self._differing is not None:
            return self._differing.number
        return self.foreign.number if self.foreign and self.foreign.is_forged else 0

    @property
    def unknown(self) -> int:
        """The number of a rollup block whose blocks this node has waited for in vain, or 0."""
        return self.foreign.number if self.foreign and self.foreign.is_unknown else 0

    async def has_window(self) -> bool:
        """Whether rollup blocks can be disputed at all. Errors: those of `settlement.Chain`."""
        if self.window_s is None:
            self.window_s = await self._chain.window_s()
        return self.window_s > 0

    async def look(self, last: VaultRollup, deep: int) -> bool:
        """Compare what is new, of which all up to number `deep` stays on the chain.

        False while something is wrong there: then no other rollup block should follow it.
        Errors: `OtherHistory` when that is final, those of `settlement.Chain`.
        """
        if await self.has_window():
            await self._advance(min(deep, last.number))
        else:
            self.payable = last.number
        executed = await read(self._index.newest)  # first, so that `cut` includes this block
        newest = await read(self._index.rollups, 1)
        cut = newest[0].number if newest else 0
        await self._compare_history(min(cut, self.payable), last)
        known = self._differing
        final = known if known is not None and known.number <= self.payable else None
        if self.window_s:
            row = await self._differing_in_window(last, cut, deep)
        else:
            row = final or await self._differing_in_logs(last, cut)
        self._differing = final or row
        if row is not None:
            foreign = self._foreign(row.number)
            foreign.note_forged()
        elif cut < last.number:
            foreign = self._foreign(cut + 1)
            foreign.note_uncut(last, executed, self._chain_s)
        else:
            await self._end_alert()
            return True
        if foreign.number <= self.payable:
            return True
        await self._dispute(foreign, row)
        return False

    def _foreign(self, number: int) -> ForeignRollup:
        if self.foreign is None or self.foreign.number != number:
            self.foreign = ForeignRollup(number)
        return self.foreign

    async def _end_alert(self) -> None:
        """Forget a foreign rollup block that is gone, unless a dispute has removed it."""
        if self.foreign is not None and self.window_s and (number := await self._chain.disputed()):
            self._foreign(number).note_forged()
        else:
            self.foreign = None

    async def _differing_in_window(
        self, last: VaultRollup, cut: int, deep: int
    ) -> RollupRow | None:
        """This node's first rollup block in whose place the vault has one that can be disputed."""
        if self._seen == (last, cut):
            return None
        first = max(self._sound, self.payable) + 1
        until = min(cut, last.number, first + ROWS_PER_LOOK - 1)
        for number in range(first, until + 1):
            row = await read(self._index.rollup, number)
            if row is not None and not await self._is_meant(row):
                return row
            if number <= deep:
                self._sound = number
        if until == min(cut, last.number):
            self._seen = last, cut
        return None

    async def _differing_in_logs(self, last: VaultRollup, cut: int) -> RollupRow | None:
        """This node's first rollup block in whose place a vault without a window has got another.

        Before the third vault, only the logs show its withdrawals, and only recent ones are read.
        """
        checked = last.number if self._checked is None else self._checked
        until = min(cut, last.number)
        content_of = self._chain.content if self._has_guard else self._chain.recent_content
        for number in range(max(checked, last.number - ROWS_PER_LOOK) + 1, until + 1):
            row = await read(self._index.rollup, number)
            if row is None or row.transaction:  # this node has sent it
                continue
            try:
                content = await content_of(number)
            except ChainFault as fault:
                log.info("rollup_not_compared", number=number, code=fault.code)
                break
            if content != self._rollups.statement(row).content():
                return row
        self._checked = min(max(checked, until), last.number)
        return None

    async def _advance(self, deep: int) -> None:
        """Find the newest one whose window is over: most often it is the next, or none is."""
        if self._has_guard:  # a window can grow, so time and deadline must be of the same block
            state = await self._chain.guard_state()
            head, payable_from = state.head, state.final_s
        else:
            head, payable_from = await self._chain.head(), self._chain.payable_from
        self._chain_s = head.time_s

        async def is_over(number: int) -> bool:
            return 0 < await payable_from(number) <= head.time_s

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
            if await self._has_roots(row):
                self._compared = number
                return
            there, _ = await self._posted(number)
        own = row.height, row.root, row.balance_root
        if own == (there.height, there.state_root, there.balance_root):
            self._compared = number
        elif await self._chain.is_undisputed("last_rollup()"):
            self._foreign(number).note_forged()
            raise OtherHistory(number)
        else:
            log.error(
                "endpoints_disagree",
                next="find out which of the endpoints under [evm] in node.toml is wrong",
            )

    async def _has_roots(self, row: RollupRow) -> bool:
        """Whether the vault shows, without logs, that it has the roots of this rollup block."""
        if self._has_guard:
            return await self._is_meant(row)
        return await self._is_confirmed(row.number + 1) or await self._is_confirmed(row.number)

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
        if self._has_guard:
            return await self._chain.content(row.number) == self._rollups.statement(row).content()
        if await self._is_confirmed(row.number):
            return True
        _, content = await self._posted(row.number)
        return content == self._rollups.statement(row).content()

    async def _dispute(self, foreign: ForeignRollup, row: RollupRow | None) -> None:
        """Collect signatures on this node's `row`; if they do not come, on an objection."""
        assert self.window_s
        number = foreign.number
        if row is not None and (item := await self._rollups.contest(row)) is not None:
            await self._send(
                number, item.content, item.signers, item.row.absent, item.row.signature
            )
        elif foreign.waited_s(self._chain_s) >= min(OBJECT_AFTER_S, self.window_s / 4):
            tally = await self._rollups.object_to(number)
            if tally is not None:
                await self._send(number, OBJECTION, tally.signers, *await tally.aggregate())

    async def _send(
        self, number: int, content: bytes, signers: Signers, absent: int, signature: bytes
    ) -> None:
        """Show the vault a second content under this number, which ends the exchange."""
        row = await read(self._index.rollup, number - 1)
        before = None if row is None else self._rollups.statement(row)
        signed = content, signers, absent, signature
        if self._has_guard:
            if number == 1:
                before = founding_statement(self._rollups.genesis)
            elif before is None:
                before, _ = await self._chain.posted_statement(number - 1)
            to = (await self._chain.guard()).address
            data = self._chain.guard_dispute_data(before, *signed)
        else:
            to = self._chain.deployment.vault_bytes
            data = await self._chain.dispute_data(number, *signed, before)
        if number not in self._shown:  # thieves may have taken the coins for gas, too
            self._shown.add(number)
            log.error(
                "dispute_ready",
                to=checksum_address(to),
                data="0x" + data.hex(),
                next="make sure that somebody sends this transaction, from any wallet: it ends the "
                "exchange and saves all balances",
            )
        if self._may_send:
            await self._chain.send(data, to)
            log.error(
                "rollup_disputed",
                number=number,
                next="tell traders to take their money out: outcry exit",
            )
