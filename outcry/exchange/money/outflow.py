"""The daily limit on each token's net outflow, so that a defect cannot empty the vault at once.

A withdrawal beyond the limit is *held*. Owners take turns at the room that deposits and new days
make, and a withdrawal is released when it has collected room for all its units. It is never split,
so it is paid as it was signed, for one fee. Until then it is a part of its account's published
balance, and a request through the vault counts as executed.
"""

from collections import Counter, OrderedDict, deque
from collections.abc import Iterator
from functools import partial
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.feature import Feature
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.daily_limits import Day, Limit, floor_sizes
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.block import Withdrawal
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

TOKEN_DAY_PARTS: Final = 10  # 1/N of a token may leave in a day, or the floor; more is held
DAY_PARTS_FACTOR: Final = 2  # by which proposals can change that N
TURNS_PER_BLOCK_MAX: Final = 256  # more owners get their room with the next blocks


class HeldWithdrawal(Record):
    """A withdrawal from the account with this index, which needs room for `missing` more units."""

    account: Unsigned
    withdrawal: Withdrawal
    is_insisting: bool
    missing: Unsigned


class OutflowRecord(Record):
    """The stored state of `OutflowLimits`.

    held    in the order of their turns
    passed  by owner's index and token, the units of today's small withdrawals beyond the limit
    """

    day: Day
    held: list[HeldWithdrawal]
    passed: list[tuple[tuple[Unsigned, Unsigned], Unsigned]]


class OutflowLimits(Feature):
    """The feature that holds the withdrawals beyond a token's daily limit; it has `count` of them.

    `missing` is the room that they still need, by token. If a failed block has paused this feature,
    it holds no new withdrawal and releases none.
    """

    form = Form("outflow", 1, OutflowRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._queue = context.the(WithdrawalQueue)
        self._queue.hold = self._hold
        self._held: dict[int, OrderedDict[Account, deque[HeldWithdrawal]]] = {}  # by token, owner
        self._passed: Counter[tuple[int, int]] = Counter()
        self.missing: Counter[int] = Counter()
        self.count = 0
        self.parts = TOKEN_DAY_PARTS
        self._day = Day(0, [], list(context.supply))
        self._begin_day()

    def add_token(self) -> None:
        self.context.widen(self._day.staying, self._day.lowest)

    def parameters(self) -> Iterator[Parameter]:
        yield Parameter(
            "outflow_divisor",
            "the number by which a token's holdings are divided to give its daily outflow limit",
            "count",
            self.parts,
            around(TOKEN_DAY_PARTS, DAY_PARTS_FACTOR),
            partial(setattr, self, "parts"),
        )

    # ---- the limit ----------------------------------------------------------------------------

    def limit(self, token: int) -> Limit | None:
        """Today's limit of a token; None if all of it may leave."""
        if self in self.context.the(Pauses).features:
            return None
        return self._day.limit(token, self._remaining(token), self._floor(token), self.parts)

    def _remaining(self, token: int) -> int:
        """The units that have not been given room to leave."""
        return self.context.supply[token] + self.missing[token]

    def _floor(self, token: int) -> int:
        context = self.context
        return floor_sizes(context) * context.size_units(token) if token in context.tokens else 0

    def begin_block(self) -> None:
        if self._day.is_over(self.context.time_ms):
            self._begin_day()

    def _begin_day(self) -> None:
        tokens = range(len(self.context.supply))
        remaining, floors = list(map(self._remaining, tokens)), list(map(self._floor, tokens))
        self._day = self._day.next(self.context.time_ms, remaining, floors, self.parts)
        self._passed.clear()

    # ---- new withdrawals ----------------------------------------------------------------------

    def _hold(self, account: Account, withdrawal: Withdrawal, is_insisting: bool) -> bool:
        """Count a withdrawal that is about to leave the `supply`; return whether it is held."""
        token, units = withdrawal.token, withdrawal.units
        if not self._fits(token, units):
            if not self._is_small(account.owner, token, units):
                self._keep(HeldWithdrawal(account.index, withdrawal, is_insisting, units))
                return True
            self._passed[account.owner.index, token] += units
        self._day = self._day.after(token, self._remaining(token) - units)
        return False

    def _fits(self, token: int, units: int) -> bool:
        """Whether there is room for these units besides all that are held."""
        limit = self.limit(token)
        return limit is None or self.missing[token] + units <= limit.room

    def _is_small(self, owner: Account, token: int, units: int) -> bool:
        """Whether the reserve covers these units, and the owner has taken little of it today."""
        limit = self.limit(token)
        return limit is not None and units <= limit.small_room(self._passed[owner.index, token])

    def _keep(self, held: HeldWithdrawal) -> None:
        account, token = self.context.accounts.by_index[held.account], held.withdrawal.token
        owners = self._held.setdefault(token, OrderedDict())
        owners.setdefault(account.owner, deque()).append(held)
        self.missing[token] += held.missing
        self.count += 1
        self._queue.count_held_units(account, token, held.withdrawal.units)

    # ---- held withdrawals ---------------------------------------------------------------------

    def due_ms(self) -> int:
        if not self._held:
            return NEVER
        has_room = any(self._room(token) > 0 for token in self._held)
        return NOW if has_room else (self._day.number + 1) * DAY_MS

    def _room(self, token: int) -> int:
        return self._remaining(token) - self._day.staying[token]

    def end_block(self) -> None:
        """Share out the room there is. Each token with room gets as many turns."""
        tokens = [token for token in self._held if self._room(token) > 0]
        for token in tokens:
            limit, share = self.limit(token), self._room(token) // len(self._held[token])
            share = self.missing[token] if limit is None else max(share, limit.small)
            for _ in range(max(1, TURNS_PER_BLOCK_MAX // len(tokens))):
                if token not in self._held or self._room(token) <= 0:
                    break
                self._take_turn(token, share)
            self._day = self._day.after(token, self._remaining(token))

    def _take_turn(self, token: int, share: int) -> None:
        """Give up to `share` units of room to the oldest withdrawal of the next owner.

        If the room ends first, the owner keeps its place: else tiny deposits would use up turns.
        """
        owners = self._held[token]
        owner, waiting = next(iter(owners.items()))
        wanted = min(share, waiting[0].missing)
        given = min(wanted, self._room(token))
        held = waiting[0] = replace(waiting[0], missing=waiting[0].missing - given)
        self.missing[token] -= given
        if not held.missing:
            self._release(waiting.popleft())
        if not waiting:
            del owners[owner]
        elif given == wanted:
            owners.move_to_end(owner)
        if not owners:
            del self._held[token]

    def _release(self, held: HeldWithdrawal) -> None:
        self.count -= 1
        account = self.context.accounts.by_index[held.account]
        self._queue.release(account, held.withdrawal, is_insisting=held.is_insisting)

    def held_of(self, owner: Account, token: int) -> list[HeldWithdrawal]:
        """An owner's held withdrawals of a token, the oldest first."""
        return list(self._held[token].get(owner, ())) if token in self._held else []

    def wait_ms(self, owner: Account, token: int, units: int) -> int:
        """Estimate how long a new withdrawal would be held; for 0 units, the owner's last held one.

        It assumes that nobody deposits or asks for more, and that others need their full shares.
        """
        limit, owners = self.limit(token), self._held.get(token, OrderedDict())
        own = units + sum(held.missing for held in self.held_of(owner, token))
        if limit is None or not own or (units and self._is_small(owner, token, units)):
            return 0
        others = (len(owners) - (owner in owners)) * max(own, limit.small)
        left = self._remaining(token) - min(own + others, self.missing[token] + units)
        day = Day(self._day.number, [self._day.staying[token]], [self._day.lowest[token]])
        while day.staying[0] > max(0, left):
            day = day.after(0, day.staying[0])
            midnight_ms = (day.number + 1) * DAY_MS
            day = day.next(midnight_ms, day.lowest, [self._floor(token)], self.parts)
        return max(0, day.number * DAY_MS - self.context.time_ms)

    # ---- what is kept -------------------------------------------------------------------------

    def record(self) -> OutflowRecord:
        held = [one for owners in self._held.values() for own in owners.values() for one in own]
        return OutflowRecord(self._day, held, list(self._passed.items()))

    def restore(self, record: OutflowRecord) -> None:
        self._day, self._passed = record.day, Counter(dict(record.passed))
        for held in record.held:
            self._keep(held)
