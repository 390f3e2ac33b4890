"""The protocol that both sides of a swap follow, as a function without I/O or memory.

    move = next_move(lock, "owner", SwapEvidence(clock_ms, time_ms, Payment.FINAL))

A program that was interrupted asks again, and gets a safe answer. `tests/features/crosschain/model`
searches all histories of this function against any other side.

Its callers keep these rules as well:

    - Pay or take only on a state that validators have signed, and count its age. A node could
      invent a lock or a turn.
    - Give up a request only if a signed state lacks its lock after the terms have expired. A node
      could hide a lock until its owner's turn is over.
    - Keep a swept lock in the journal until the sweep is final, because of reorganisations.
    - Pay or return only if the journal shows that no other payment was signed.

No share is sent in a turn's last quarter, because a late one lets the other side take both sums.
The exception is an owner who sees less than half of the payment, and would lose its lock for it.
"""

from enum import Enum, StrEnum, auto
from typing import Final, NamedTuple

from outcry.features.crosschain.types.locks import LockTurn, SwapLock
from outcry.features.crosschain.types.terms import LockSide

PAYING_MS: Final = 120_000  # after the terms expire; then the payer sends no payment
PATIENCE_MS: Final = 240_000  # likewise; then the owner cancels unless the payment is in a block


class Payment(Enum):
    """What two endpoints see at the joint address."""

    UNKNOWN = auto()  # too few of them answer
    MISSING = auto()  # less than half
    SHORT = auto()
    PENDING = auto()  # all of it, but not final
    FINAL = auto()


class Paying(StrEnum):
    """What a payer has stored about its payment. It stores a change before it acts on it."""

    UNKNOWN = auto()  # another program began the swap, and may have paid
    UNSIGNED = auto()
    SIGNED = auto()
    DECLINED = auto()  # never signed, and never will be


class SwapMove(StrEnum):
    """What a side does next. `PAY` and `TAKE` are safe only on a state that validators signed."""

    WAIT = auto()
    PAY = auto()  # or send the stored payment again
    CONFIRM = auto()
    CANCEL = auto()
    RETURN = auto()
    TAKE = auto()
    SWEEP = auto()
    DONE = auto()


class SwapEvidence(NamedTuple):
    """What a side knows beside the lock, which it saw at `clock_ms` and block time `time_ms`.

    That was `age_ms` ago. If it `backs_out`, its user wants the swap undone.
    """

    clock_ms: int
    time_ms: int
    payment: Payment
    paying: Paying = Paying.UNKNOWN
    age_ms: int = 0
    backs_out: bool = False


def next_move(lock: SwapLock, side: LockSide, seen: SwapEvidence) -> SwapMove:
    """The move of one side."""
    if lock.status != "open":
        return SwapMove.SWEEP if lock.key_holder == side else SwapMove.DONE
    move = _owners_move if side == "owner" else _payers_move
    return move(lock, lock.turn(seen.clock_ms), seen)


def _owners_move(lock: SwapLock, turn: LockTurn, seen: SwapEvidence) -> SwapMove:
    """Decide first, and take afterwards: a delayed confirmation must not overtake a take."""
    if turn.side != "owner":
        return SwapMove.WAIT
    if turn.number > 1 or lock.decision == "cancelled":
        has_little_to_lose = seen.payment is Payment.MISSING
        return SwapMove.TAKE if _has_left(1, turn, seen) or has_little_to_lose else SwapMove.WAIT
    if seen.payment is Payment.FINAL:
        return SwapMove.CONFIRM
    is_overdue = seen.payment in (Payment.MISSING, Payment.SHORT) and _is_past(
        lock.terms.expires_ms + PATIENCE_MS, seen
    )
    gives_up = seen.backs_out or is_overdue or not _has_left(2, turn, seen)
    return SwapMove.CANCEL if gives_up else SwapMove.WAIT


def _payers_move(lock: SwapLock, turn: LockTurn, seen: SwapEvidence) -> SwapMove:
    """Pay early or never. A payer that knows that it has not paid takes no unconfirmed lock."""
    is_early = turn.number == 1 and _has_left(3, turn, seen)
    is_early = is_early and not _is_past(lock.terms.expires_ms + PAYING_MS, seen)
    is_wanted = is_early and lock.decision == "undecided" and not seen.backs_out
    if is_wanted and seen.paying in (Paying.UNSIGNED, Paying.SIGNED):
        is_paid = seen.payment in (Payment.PENDING, Payment.FINAL)
        return SwapMove.WAIT if is_paid else SwapMove.PAY
    if seen.paying in (Paying.UNSIGNED, Paying.DECLINED) and lock.decision != "confirmed":
        return SwapMove.RETURN
    return SwapMove.TAKE if turn.side == "payer" and _has_left(1, turn, seen) else SwapMove.WAIT


def _has_left(quarters: int, turn: LockTurn, seen: SwapEvidence) -> bool:
    """Whether more than so many quarters of a turn are left, even if the clock has run since."""
    return 4 * (turn.ends_ms - seen.clock_ms - seen.age_ms) > quarters * turn.length_ms


def _is_past(time_ms: int, seen: SwapEvidence) -> bool:
    return seen.time_ms + seen.age_ms >= time_ms
