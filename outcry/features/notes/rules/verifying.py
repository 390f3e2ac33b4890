"""Admission to proof verification: who may ask, how often, and what a wrong proof costs.

    verifier.learn(Spend, judge)                         # once, by the feature of an action
    verifier.verify(request, verifier.check(action, sender, height))

A judge checks all that is cheap. Only what has passed it, from a sender who could pay a bond, has
its proofs verified.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice
from typing import Any, Final, NamedTuple, TypeVar

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted, Refused
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import ActionFault
from outcry.features.notes.rules.forecast import actions_in
from outcry.features.notes.rules.limits import Rate
from outcry.features.notes.rules.proofs import Check
from outcry.features.notes.types.errors import CarrierBondMissing, PoolBusy, ProofWrong

MISSES_ITEMS_MAX: Final = 128  # refused actions in a forecast; the block checks later proofs itself
SENDER_MISSES_ITEMS_MAX: Final = 8  # likewise for the later proofs of one sender

A = TypeVar("A", bound=Action)


class Case(NamedTuple):
    """The proofs that one action needs verified.

    An action would use these `nullifiers` if all its `checks` hold, which count for a `rate`. It
    may take one of the `spare_entries` beyond the backlog of the log.
    """

    nullifiers: Sequence[bytes]
    checks: Sequence[Check]
    rate: Rate
    spare_entries: int = 0


class Verifier:
    """The verifier of actions' proofs, within their rate limits.

    `rate` is the one that everybody shares. `wrong` counts the proofs that did not hold.
    """

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self._judges: dict[type[Action], Callable[[Any, bytes, int], Case]] = {}
        self._foreseen = Rate()
        self.rate = Rate()
        self.wrong = 0

    def learn(self, kind: type[A], judge: Callable[[A, bytes, int], Case]) -> None:
        """A judge is given an action, its sender and a height; it raises, or changes nothing."""
        self._judges[kind] = judge

    def knows(self, action: Action) -> bool:
        """Whether a feature of this network judges such an action."""
        return type(action) in self._judges

    def check(self, action: Action, sender: bytes, height: int) -> Case:
        """Check all of an action but its proofs, and return those to verify.

        Errors: those of its judge; `CarrierBondMissing`, `PoolBusy`.
        """
        case = self._judges[type(action)](action, sender, height)
        self._check_bond(sender)
        self.check_rate(case.rate, len(case.checks))
        return case

    def verify(self, request: ActionContext, case: Case) -> None:
        """Look at the proofs, up to a wrong one. Errors: `ProofWrong`, behind `Forfeited`."""
        context = self._context
        for check in case.checks:
            case.rate.use(context.time_ms)
            if not check.holds(context.verdicts):
                self.wrong += 1
                context.the(VoidBonds).charge(
                    request.account, request.source, request.position, "proof"
                )
                raise ProofWrong(f"the proof does not hold; {ProofWrong.advice}")

    def check_rate(self, rate: Rate, count: int) -> None:
        """Raise `PoolBusy` unless the rate limit has room for `count` more."""
        if rate.room(self._context.time_ms) < count:
            raise PoolBusy(f"the pool has all the work that it takes at once; {PoolBusy.advice}")

    def _check_bond(self, sender: bytes) -> None:
        """Raise `CarrierBondMissing` if the sender could not pay the bond for an invalid proof."""
        account = self._context.accounts.get(sender)
        if account is None or not self._context.the(VoidBonds).has_bond(account):
            raise CarrierBondMissing(
                f"account 0x{sender.hex()} could not pay for a wrong proof; "
                f"{CarrierBondMissing.advice}"
            )

    def claims(self, transactions: Iterable[Admitted | Refused], time_ms: int) -> list[Check]:
        """The proofs that the next block, of this time, is likely to ask about; ask once a block.

        None is of what an earlier one uses, and they are no more than the block has room for. They
        keep a rate of their own, which is no part of the state: a sender who has proofs checked
        that the block then refuses for nothing cannot do so in every block.
        """
        room = min(self.rate.room(time_ms), self._foreseen.room(time_ms))
        checks = list(islice(self._claims(transactions), room))
        for _ in checks:
            self._foreseen.use(time_ms)
        return checks

    def _claims(self, transactions: Iterable[Admitted | Refused]) -> Iterator[Check]:
        """The forecast is not metered, so it judges only a few actions that yield no proofs."""
        taken, misses = set[bytes](), Counter[bytes]()
        for sender, action in actions_in(transactions, self._judges, self._context):
            if misses[sender] >= SENDER_MISSES_ITEMS_MAX:
                continue
            case = self._foresee(action, sender)
            if case is not None and taken.isdisjoint(case.nullifiers):
                taken.update(case.nullifiers)
                yield from case.checks
                continue
            misses[sender] += 1
            if misses.total() >= MISSES_ITEMS_MAX:
                return

    def _foresee(self, action: Action, sender: bytes) -> Case | None:
        """The case of an action in the next block, or None if it would be refused."""
        try:
            self._check_bond(sender)
            return self._judges[type(action)](action, sender, self._context.height + 1)
        except ActionFault:
            return None
