"""The API's responses about solvers, locks and relayed messages."""

from typing import Annotated

import msgspec

from outcry.answers.accounts import SignedProofView
from outcry.answers.texts import Hex, Hex20, Hex32, Number, one_of
from outcry.features.crosschain.types.locks import LockDecision, LockStatus
from outcry.features.crosschain.types.terms import LockSide, SwapDirection


class SolverView(msgspec.Struct, frozen=True):
    """A solver's `bond`, the part of it that is `bound` by locks, and how its swaps ended.

    The `volume` of completed swaps is in millionths of a dollar. `sheet` is the msgpack of its
    `QuoteSheet` until that expires; check its signature.
    """

    address: Hex20
    since_ms: Number
    bond: Number
    bound: Number
    completed: Number
    volume: Number
    cancelled: Number
    missed: Number
    unconfirmed: Number
    sheet: Hex | None


class SolverList(msgspec.Struct, frozen=True):
    """Solvers, largest bond first. `next` is the `offset` of the next page.

    A solver needs `bond_min` units of `bond_token`; 0 if the network has no cross-chain swaps.
    """

    time_ms: Number
    bond_token: Number
    bond_min: Number
    solvers: list[SolverView]
    next: Number | None


class LockClockView(msgspec.Struct, frozen=True):
    """The `clock_ms` by which turns end, after the block of this height and time.

    It `is_stopped` while the network stalls, or while something that a swap needs is paused.
    """

    height: Number
    time_ms: Number
    clock_ms: Number
    is_stopped: bool


class LockTurnView(msgspec.Struct, frozen=True):
    """Turn 1 to 4, in which `side` can take a lock until the locks' clock shows `ends_ms`."""

    number: Number
    side: Annotated[str, one_of(LockSide)]
    ends_ms: Number | None


class SwapLockView(msgspec.Struct, frozen=True):
    """A swap of `units` of `token` for a `payment` of `asset` on `chain`.

    `record` is the msgpack of the whole `SwapLock`. Only an open lock has a `turn`. The `revision`
    is 2 when it opens, and grows with each change.
    """

    id: Hex32
    direction: Annotated[str, one_of(SwapDirection)]
    trader: Hex20
    solver: Hex20
    token: Number
    units: Number
    chain: str
    asset: str
    payment: str
    address: str
    decision: Annotated[str, one_of(LockDecision)]
    status: Annotated[str, one_of(LockStatus)]
    share: Hex32 | None
    is_closed: bool
    turn: LockTurnView | None
    revision: Number
    record: Hex


class LockLookup(msgspec.Struct, frozen=True):
    """A `lock`, or else the msgpack of the solver's `RelayedRefusal`, or neither."""

    clock: LockClockView
    lock: SwapLockView | None
    refusal: Hex | None


class PendingLocks(msgspec.Struct, frozen=True):
    """The locks for which an account may have to act, by id. `next` is the next page's `after`."""

    clock: LockClockView
    locks: list[SwapLockView]
    next: Hex32 | None


class LockHistory(msgspec.Struct, frozen=True):
    """An account's locks, newest first. `next` is the next page's `before`."""

    clock: LockClockView
    locks: list[SwapLockView]
    next: Number | None


class LockProofView(msgspec.Struct, frozen=True):
    """A proof that the `SwapLock` or `LockGap` with the msgpack `record` is in a signed `state`.

    The state's counters have ["locks", root of locks, clock, block time, root of gaps]. The
    record's digest is leaf `index` below its root, by `path`.
    """

    state: SignedProofView
    record: Hex
    index: Number
    path: list[list[Hex32]]


class SolverRequests(msgspec.Struct, frozen=True):
    """The msgpack of each unanswered `RelayedRequest`, oldest first.

    Give `next` as `after` to get later ones. With another node's cursor you get all again.
    """

    requests: list[Hex]
    next: Number


class RelayReceipt(msgspec.Struct, frozen=True):
    """The id of the lock that a relayed message is about."""

    lock: Hex32
