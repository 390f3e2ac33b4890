"""The work that one block leaves to the next: envelopes beyond its budget, and an epoch's beacon.

The state root binds both: the history has the ids of the envelopes, and the beacon follows from the
blocks.
"""

from collections import Counter, deque
from collections.abc import Iterable
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.envelope import Envelope, SealedEnvelope, SignedWithdrawal
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.cancellations import Done
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.sections import Form

# Not final, so that tests can give the compiled scheduler a small budget.
BLOCK_UNITS_MAX = 20_000  # of envelopes; those that have not begun wait for the next block
CARRIED_ITEMS_MAX: Final = 5_000  # an owner may have as many as are still free; more: E118
CARRIED_ITEM_WORK: Final = 20  # and one for so many units of the size of its allowance


class Carried(Record):
    """An accepted transaction that waits for its turn, with its actions in their encoding.

    If it `cancels_first`, this turn is only for the cancellations that precede its block's orders.
    """

    id: Bytes32
    transaction: Envelope | SealedEnvelope | SignedWithdrawal
    actions: bytes
    cancels_first: bool


class CarryOverRecord(Record):
    """The stored state of `CarryOver`."""

    queue: list[Carried]
    done: list[tuple[Bytes32, Unsigned]]
    beacon: bytes | None


class CarryOver(Feature):
    """The `queue` of envelopes in the order of their places, and the `beacon` that is due.

    `done` are the cancellations in them that have come first.
    """

    form = Form("carry_over", 1, CarryOverRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.queue: Final[deque[Carried]] = deque()
        self.done: Done = set()
        self.beacon: bytes | None = None
        self.budget: int | None = None  # of a block, if a proposal has set it
        self._by_owner: Counter[Account] = Counter()
        self._waiting: frozenset[bytes] = frozenset()

    def account_of(self, carried: Carried) -> Account:
        """The account for which an envelope acts."""
        return self.context.accounts.known(carried.transaction.account)

    def count(self, account: Account) -> int:
        """How many envelopes of an account's owner wait."""
        return self._by_owner[account.owner]

    def has_room(self, account: Account) -> bool:
        """Whether one more envelope of an account's owner may wait."""
        share = self.context.the(Allowances).table.of(account).size // CARRIED_ITEM_WORK
        return self.count(account) < min(share, CARRIED_ITEMS_MAX - len(self.queue))

    def add(self, carried: Carried) -> None:
        """Put an envelope behind all others."""
        self.queue.append(carried)
        self._by_owner[self.account_of(carried).owner] += 1

    def take(self) -> Carried:
        """Take out the envelope whose turn is next."""
        carried = self.queue.popleft()
        self._by_owner[self.account_of(carried).owner] -= 1
        return carried

    def replace(self, envelopes: Iterable[Carried]) -> None:
        """Let these be all that wait."""
        kept = list(envelopes)
        self.queue.clear()
        self._by_owner.clear()
        for carried in kept:
            self.add(carried)

    def note_waiting(self) -> tuple[frozenset[bytes], frozenset[bytes]]:
        """After a block: the transactions that wait, and those that have waited until now."""
        before = self._waiting
        if not (before or self.queue or self.done or self._by_owner):
            return before, before
        self._waiting = frozenset(one.id for one in self.queue if not one.cancels_first)
        self.done = {action for action in self.done if action[0] in self._waiting}
        self._by_owner = +self._by_owner
        return self._waiting, before - self._waiting

    def due_ms(self) -> int:
        return NOW if self.queue or self.beacon is not None else NEVER

    def record(self) -> CarryOverRecord:
        return CarryOverRecord(list(self.queue), sorted(self.done), self.beacon)

    def restore(self, record: CarryOverRecord) -> None:
        self.replace(record.queue)
        self.done, self.beacon = set(record.done), record.beacon
        self.note_waiting()
