"""A model of one swap: an honest side runs the product's `next_move` against an adversary.

    python -m tests.features.crosschain.model.search

The adversary is the other side, and controls the nodes and the other chain's mempool. It can
- send any action for which it has the account and the share, and sweep once it has both shares;
- read whatever the honest side sends, and deliver it at any later time, in any order, repeatedly;
- show any earlier state of the lock, with its true age, and less of a payment than there is;
- pay any amount, and undo a payment that is not final;
- stop the locks' clock while time goes on, erase the honest side's journal, and ask it to back out.

Time has a step for each quarter of a turn. Signatures cannot be forged, and final means final.
"""

from collections import deque
from functools import cache
from itertools import product
from typing import NamedTuple

from msgspec.structs import replace

from outcry.features.crosschain.lib import policy
from outcry.features.crosschain.lib.policy import Paying, Payment, SwapEvidence, SwapMove
from outcry.features.crosschain.rules.feature import side_for
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS, LockTerms

ACTIONS = ("confirm", "cancel", "return", "take")
PAYMENTS = (Payment.MISSING, Payment.SHORT, Payment.PENDING, Payment.FINAL)
DELAYS_MS = (0, policy.PAYING_MS, policy.PATIENCE_MS)
LAST_QUARTER = 12  # the fourth turn


def after(lock, clock_ms, side, action):
    """The lock after a side's action. A test compares this with the exchange."""
    if action == "take":
        if lock.status != "open" or lock.turn(clock_ms).side != side:
            return lock
        return replace(lock, status="taken" if side == "payer" else "taken_back", share=b"")
    if side_for(action, lock, clock_ms) != side:
        return lock
    if action == "return":
        return replace(lock, status="returned")
    return replace(lock, decision="confirmed" if action == "confirm" else "cancelled")


class State(NamedTuple):
    """`sent` are the honest side's moves so far; it first sent its share in quarter `shared`."""

    lock: SwapLock
    quarter: int = 0
    delay: int = 0
    payment: Payment = Payment.MISSING
    paying: Paying = Paying.UNSIGNED
    sent: frozenset = frozenset()
    shared: int | None = None


class Model:
    """If the honest `side` `is_present`, it has nothing left to do when the last quarter of one of
    its turns begins. Otherwise it acts when it likes, and a take needs up to a quarter."""

    def __init__(self, direction, side, *, is_present=True, next_move=policy.next_move):
        self.side, self.other = side, "payer" if side == "owner" else "owner"
        self._is_present, self._next_move = is_present, next_move
        terms = LockTerms(direction, b"t", b"s", 0, 1, "", "", "1", "0", "", SOLVER_TURN_MS, 0, b"")
        self._first = SwapLock(b"", terms, b"o", b"p", 0, 0)
        self._clocks = [0]
        while len(self._clocks) <= LAST_QUARTER:
            self._clocks.append(
                self._clocks[-1] + self._first.turn(self._clocks[-1]).length_ms // 4
            )
        self._moves = cache(self._moves)

    def search(self):
        """All reachable states, and a shortest history that ends in a loss, or None."""
        histories, queue = {State(self._first): ()}, deque([State(self._first)])
        while queue:
            state = queue.popleft()
            if self._is_loss(state):
                return set(histories), histories[state]
            for name, following in self._steps(state) if state.lock.status == "open" else ():
                if following not in histories:
                    histories[following] = (*histories[state], name)
                    queue.append(following)
        return set(histories), None

    def _is_loss(self, state):
        """Whether the honest side ends with neither the lock nor sole control of the payment.

        After the end no more shares can be sent, except by a side that still sees the lock open.
        """
        status = state.lock.status
        if status == "open":
            return state.quarter == LAST_QUARTER and self._is_present  # it is stuck
        later = state.sent | self._moves(*state[:5])
        is_secret = SwapMove.TAKE not in later
        if self.side == "owner":
            return status == "taken" and not (is_secret and state.payment is Payment.FINAL)
        if status == "returned":
            return SwapMove.PAY in later
        return status == "taken_back" and SwapMove.PAY in later and not is_secret

    def _steps(self, state):
        lock, clock_ms = state.lock, self._clocks[state.quarter]
        for move in self._moves(*state[:5]):
            yield f"{self.side} sends {move}", self._send(state, move)
        for action in ACTIONS:
            yield (
                f"{self.other}: {action}",
                state._replace(lock=after(lock, clock_ms, self.other, action)),
            )
            if action in state.sent:
                yield (
                    f"{action} arrives",
                    state._replace(lock=after(lock, clock_ms, self.side, action)),
                )
        if state.payment is not Payment.FINAL and (self.side == "owner" or "pay" in state.sent):
            yield from ((f"payment {one.name}", state._replace(payment=one)) for one in PAYMENTS)
        if state.shared is not None:
            yield f"{self.other} sweeps", state._replace(payment=Payment.MISSING)
        yield "journal lost", state._replace(paying=Paying.UNKNOWN)
        yield "minutes pass", state._replace(delay=min(state.delay + 1, len(DELAYS_MS) - 1))
        if state.quarter < LAST_QUARTER and self._may_advance(state):
            yield "a quarter passes", state._replace(quarter=state.quarter + 1)

    def _send(self, state, move):
        paying = {SwapMove.PAY: Paying.SIGNED, SwapMove.RETURN: Paying.DECLINED}.get(move)
        shared = state.quarter if move is SwapMove.TAKE and state.shared is None else state.shared
        return state._replace(
            sent=state.sent | {move}, paying=paying or state.paying, shared=shared
        )

    def _may_advance(self, state):
        clock_ms = self._clocks[state.quarter]
        if not self._is_present:
            is_late = state.lock.turn(clock_ms).side != self.side
            return state.shared in (None, state.quarter) or is_late
        if state.quarter % 4 != 2 or self._first.turn(clock_ms).side != self.side:
            return True
        seen = SwapEvidence(
            clock_ms, clock_ms + DELAYS_MS[state.delay], state.payment, state.paying
        )
        return self._next_move(state.lock, self.side, seen) is SwapMove.WAIT

    def _moves(self, lock, quarter, delay, payment, paying):
        """All that the honest side could send, by any view that the adversary can show it."""
        locks = {self._first, replace(self._first, decision=lock.decision)}
        payments = Payment.UNKNOWN, *PAYMENTS[: PAYMENTS.index(payment) + 1]
        now_ms, moves = self._clocks[quarter] + DELAYS_MS[delay], set()
        views = product(locks, self._clocks[: quarter + 1], payments, (False, True))
        for shown, clock_ms, paid, backs_out in views:
            seen = SwapEvidence(clock_ms, clock_ms, paid, paying, now_ms - clock_ms, backs_out)
            moves.add(self._next_move(shown, self.side, seen))
        return frozenset(moves - {SwapMove.WAIT})


if __name__ == "__main__":
    for direction, side, present in product(
        ("deposit", "withdrawal"), ("owner", "payer"), (True, False)
    ):
        states, loss = Model(direction, side, is_present=present).search()
        result = "no loss" if loss is None else "loses: " + ", ".join(loss)
        presence = "present" if present else "away"
        print(f"{direction}, {side} {presence}: {len(states)} states, {result}")
