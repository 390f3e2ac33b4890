"""What nodes say about solvers and locks, decoded and checked."""

from typing import Final, NamedTuple, TypeVar

from outcry.client.envelopes.proofs import is_leaf, signed_counter
from outcry.features.crosschain.types.locks import COUNTER, LockGap, LockTurn, SwapLock
from outcry.features.crosschain.types.messages import RECORD_BYTES_MAX
from outcry.features.crosschain.types.quotes import QuoteSheet
from outcry.features.crosschain.types.responses import LockClockView, LockProofView, SolverView
from outcry.primitives import codec
from outcry.primitives.validator_set import ValidatorSet

_UNREADABLE: Final = (ValueError, codec.Malformed, codec.Oversized)

T = TypeVar("T")


class SeenLock(NamedTuple):
    """A `lock` at `clock_ms` of the locks' clock, after the block of this time and height.

    Only `proven_lock` gives one that validators have signed; it never has `is_clock_stopped`.
    """

    lock: SwapLock
    clock_ms: int
    time_ms: int
    height: int
    is_clock_stopped: bool = False

    @property
    def turn(self) -> LockTurn:
        """The turn at that time."""
        return self.lock.turn(self.clock_ms)


class QuotingSolver(NamedTuple):
    """A `solver`'s bond and record as a node tells them, and the `sheet` that it has signed."""

    solver: SolverView
    sheet: QuoteSheet


def decoded(shape: type[T], text: str | None) -> T | None:
    """The record with this msgpack in hex; None if it is no such record."""
    try:
        return codec.decode(shape, bytes.fromhex((text or "")[2:]), bytes_max=RECORD_BYTES_MAX)
    except _UNREADABLE:
        return None


def seen_lock(record: str, clock: LockClockView, network: bytes) -> SeenLock | None:
    """The lock in a response; None unless its id is that of its terms."""
    lock = decoded(SwapLock, record)
    if lock is None or lock.id != lock.terms.lock_id(network):
        return None
    return SeenLock(lock, clock.clock_ms, clock.time_ms, clock.height, clock.is_stopped)


def verified_lock(
    view: LockProofView, lock_id: bytes, validators: ValidatorSet, network: bytes
) -> SeenLock:
    """The lock of a proof. Errors: ValueError unless these validators have signed it."""
    lock = decoded(SwapLock, view.record)
    counter = signed_counter(view.state, validators, network, COUNTER)
    if lock is None or lock.id != lock_id or counter is None:
        raise ValueError("it is not about this lock")
    root, clock_ms, time_ms, _ = counter
    if not is_leaf(root, view.index, lock.leaf(network), view.path):
        raise ValueError("the lock is not in that state")
    return SeenLock(lock, clock_ms, time_ms, view.state.proof.height)


def verified_absence(
    view: LockProofView, lock_id: bytes, validators: ValidatorSet, network: bytes
) -> int:
    """The block time of a state without a lock. Errors: ValueError unless the proof shows that."""
    gap = decoded(LockGap, view.record)
    counter = signed_counter(view.state, validators, network, COUNTER)
    if gap is None or not gap.low < lock_id < gap.high or counter is None:
        raise ValueError("it does not exclude this lock")
    *_, time_ms, root = counter
    if not is_leaf(root, view.index, gap.leaf(network), view.path):
        raise ValueError("the gap is not in that state")
    return int(time_ms)
