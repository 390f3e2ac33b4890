"""The stored state of a lock and of a solver, and whose turn it is."""

from typing import Final, Literal, NamedTuple

from outcry.exchange.due import NEVER
from outcry.features.crosschain.types.terms import (
    TRADER_TURN_FACTOR,
    CurvePoint,
    LockSide,
    LockTerms,
)
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest

LOCKS_PER_BOND: Final = 1_000  # that the least bond keeps in the state
PENALTY_PARTS: Final = 100  # a missed turn costs one such part of the lock's value

COUNTER: Final = "locks"
"""The state root's counters have [`COUNTER`, root of locks, clock, block time, root of gaps]."""

_TURNS: Final[tuple[LockSide, ...]] = ("owner", "payer", "owner")

LockDecision = Literal["undecided", "confirmed", "cancelled"]
LockStatus = Literal["open", "taken", "taken_back", "returned"]
"""A lock is taken by the payer, taken back by the owner, or returned by the payer."""


class LockTurn(NamedTuple):
    """Turn `number` 1 to 4, in which `side` can take a lock until the clock shows `ends_ms`."""

    number: int
    side: LockSide
    ends_ms: int
    length_ms: int


class SwapLock(Record):
    """Money that goes to the side which publishes its key share in its turn.

    opened_ms      by the locks' clock, which stands still while nobody can act
    bond           the units of the solver's bond that it binds
    decision       the owner's, about the payment
    share          the scalar with which it was taken, or taken back
    is_closed      whether the side that got the joint key has said that it needs it no more
    kept_until_ms  the block time at which the exchange forgets it, if it has ended
    ended_ms       the block time of that end
    penalty        what the trader got of the solver's bond then
    """

    id: Bytes32
    terms: LockTerms
    owner_point: CurvePoint
    payer_point: CurvePoint
    opened_ms: Unsigned
    bond: Unsigned
    decision: LockDecision = "undecided"
    status: LockStatus = "open"
    share: Bytes32 | None = None
    is_closed: bool = False
    kept_until_ms: Unsigned = 0
    ended_ms: Unsigned = 0
    penalty: Unsigned = 0

    def turn(self, clock_ms: int) -> LockTurn:
        """The turn at a time of the locks' clock. A confirmation ends the first one early."""
        terms, ends_ms = self.terms, self.opened_ms
        for number, side in enumerate(_TURNS, 1):
            is_traders = terms.account(side) == terms.trader
            length_ms = terms.turn_ms * (TRADER_TURN_FACTOR if is_traders else 1)
            ends_ms += length_ms
            if clock_ms < ends_ms and (number > 1 or self.decision != "confirmed"):
                return LockTurn(number, side, ends_ms, length_ms)
        return LockTurn(len(_TURNS) + 1, "payer", NEVER, 0)

    def point(self, side: LockSide) -> bytes:
        """The point of a side's key share."""
        return self.owner_point if side == "owner" else self.payer_point

    @property
    def joint_point(self) -> bytes:
        """The public key to which the payer pays."""
        return self.terms.curve.add_points(self.owner_point, self.payer_point)

    @property
    def key_holder(self) -> LockSide | None:
        """The side that has the whole joint key, because the other one has published its share."""
        if self.share is None:
            return None
        return "owner" if self.status == "taken" else "payer"

    @property
    def pending_for(self) -> tuple[bytes, ...]:
        """The accounts that may still have to act: both, the key holder, or none."""
        if self.status == "open":
            return self.terms.owner, self.terms.payer
        holder = self.key_holder
        return () if holder is None or self.is_closed else (self.terms.account(holder),)

    @property
    def revision(self) -> int:
        """A number that is 2 when it opens, and grows with each change."""
        return 2 + (self.decision != "undecided") + (self.status != "open") + self.is_closed

    def leaf(self, network: bytes) -> bytes:
        """Its leaf in the Merkle tree of all locks."""
        return digest("outcry/crosschain/leaf/1", network, codec.encode(self))


class LockGap(Record):
    """Two neighbours among the sorted ids of all locks, which prove that none lies between them."""

    low: bytes
    high: bytes

    def leaf(self, network: bytes) -> bytes:
        """Its leaf in the Merkle tree of all gaps."""
        return digest("outcry/crosschain/gap/1", network, codec.encode(self))


class SolverRecord(Record):
    """A solver since block time `since_ms`: its `bond` in the stake token, and how its swaps ended.

    completed    the payer took a confirmed lock; `volume` is their value, in millionths of a dollar
    cancelled    the owner took it back, or the payer returned it
    missed       the trader took it after the solver had let its turn pass
    unconfirmed  the solver took it without the trader's confirmation, perhaps without paying
    """

    address: Bytes20
    since_ms: Unsigned
    bond: Unsigned = 0
    completed: Unsigned = 0
    volume: Unsigned = 0
    cancelled: Unsigned = 0
    missed: Unsigned = 0
    unconfirmed: Unsigned = 0
