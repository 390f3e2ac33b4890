"""The dead man's switch: an account that does not renew it in time has all its orders cancelled.

    CancelAfter(30_000)         # again and again; 0 switches it off

It is off after it has worked. Where a book has closed for an auction, its cancellation waits like
any other: to fall silent is a decision, too, and nobody may leave then.

Many may fall silent at once, when a line breaks. So a block works off a limited number of orders,
those of the longest silent first, and the next one goes on.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.timetable import Timetable, TimetableRecord
from outcry.exchange.types.actions import SWITCH_MS_MAX, CancelAfter
from outcry.exchange.types.events import SwitchSet, SwitchWorked
from outcry.exchange.types.faults import SwitchTooShort
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.sections import Form

SWITCH_MS_MIN = 5_000  # less, unless it is 0, is refused with E241: a few blocks are no silence
CANCELLED_PER_BLOCK_ITEMS_MAX = 20_000  # the switch that reaches it ends its work, others wait


class SwitchesRecord(Record):
    """The stored deadlines of dead man's switches by account index, with their envelopes."""

    silent: TimetableRecord
    sources: list[tuple[Unsigned, Bytes32]]


class Switches(Feature):
    """The dead man's switches of all accounts, each with its deadline."""

    actions = (CancelAfter,)
    form = Form("switches", 1, SwitchesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._silent = Timetable(lambda _account, _index: True)
        self._sources: dict[int, bytes] = {}

    def __len__(self) -> int:
        """How many times it remembers."""
        return len(self._silent)

    def act(self, request: ActionContext) -> None:
        """Begin to wait anew for the next sign of life, or for none any more.

        From: an envelope of the account with scope TRADE.
        Effects: `SwitchSet`.
        Errors: `SwitchTooShort`; then nothing changed.
        """
        account, action, at_ms = request.account, request.action, 0
        assert isinstance(action, CancelAfter)
        if not action.ms:
            self._silent.drop(account.index)
            self._sources.pop(account.index, None)
        elif action.ms < SWITCH_MS_MIN:
            raise SwitchTooShort(
                f"a silence of {action.ms} ms of block time is only a few blocks; choose "
                f"{SWITCH_MS_MIN} ms of block time to {SWITCH_MS_MAX} ms of block time"
            )
        else:
            at_ms = self.context.time_ms + action.ms
            self._silent.put(account.index, account, at_ms)
            self._sources[account.index] = request.source
        self.context.engine.emit(SwitchSet(request.source, account.address, at_ms))

    def at_ms(self, account: Account) -> int:
        """When all orders of an account are cancelled unless it is heard of, 0 for never."""
        return self._silent.due_ms(account.index)

    def due_ms(self) -> int:
        return self._silent.next_ms

    def begin_block(self) -> None:
        """Cancel the orders of those who were silent for as long as they said.

        Effects: `SwitchWorked` for each of them, and what follows from `CancelAll`.
        """
        context, commitments = self.context, self.context.the(Commitments)
        left = CANCELLED_PER_BLOCK_ITEMS_MAX
        for account, index in self._silent.take(context.time_ms, CANCELLED_PER_BLOCK_ITEMS_MAX):
            cost = 1 + account.open_count + len(account.waiting) + len(commitments.closed)
            work = context.engine.meter.work
            context.touched.add(account)
            context.engine.emit(SwitchWorked(account.address))
            request = ActionContext(account, CancelAfter(0), self._sources.pop(index), 0)
            commitments.cancel_everywhere(request)
            left -= max(cost, context.engine.meter.work - work)  # the meter sees features' orders
            if left <= 0:
                return

    def record(self) -> SwitchesRecord:
        return SwitchesRecord(self._silent.record(), sorted(self._sources.items()))

    def restore(self, record: SwitchesRecord) -> None:
        self._silent.restore(record.silent, self.context.accounts.by_index)
        self._sources = dict(record.sources)
