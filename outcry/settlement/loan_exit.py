"""The emergency exit for loan positions and lenders, as far as it needs no secret.

    loans = LoanExit.of(way)                             # None if nobody has lent
    locked = loans.locked(nullifier, pledges, debt)      # what is due, and what is left
    loans.unlockings(name, locked, proved, recipient)
    loans.collections(lender)

Amounts follow `contracts/lending.vy`. Synchronous: run it in a thread.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, Self

from outcry.primitives.evm.pool_commitment import Loans
from outcry.primitives.notes import cover
from outcry.primitives.notes.claims import OpeningClaim
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.settlement.calls import arguments
from outcry.settlement.exits import Payment
from outcry.settlement.faults import PaymentUnknown
from outcry.settlement.pool import COLLECT, UNLOCK, collect_call, settle_call, unlock_call
from outcry.settlement.pool_exit import PoolExit

LENT: Final = "loans"  # the source of what a lender collects
A_POSITION: Final = "a position"


@dataclass(frozen=True)
class Locked:
    """The collateral that is `left` in a position, by slot.

    Its owner gets it for the units that are `due`; at the last prices its value is `worth`.
    """

    due: int
    left: tuple[int, ...]
    worth: int


@dataclass(frozen=True)
class Proved:
    """The opening of a position, with the `keys` that check its `proof`."""

    keys: VerifyingKeys
    claim: OpeningClaim
    proof: bytes


class LoanExit:
    """The loans of a pool, on the `terms` of its last rollup block. Errors: those of `Pool`.

    Nothing is asked about a position or a lender before the pool is open: a question shows the
    endpoint whose it is.
    """

    def __init__(self, way: PoolExit, terms: Loans) -> None:
        self.way = way
        self.terms = terms
        self._pool = way.pool

    @classmethod
    def of(cls, way: PoolExit) -> Self | None:
        """None if nobody has lent."""
        terms = way.last.annex.loans
        return None if terms is None else cls(way, terms)

    # ---- positions ----------------------------------------------------------------------------

    def locked(self, nullifier: int, collateral: Sequence[int], debt: int) -> Locked:
        """What has become of a position that held this in the last rollup block."""
        due, left = cover.up(debt * self.terms.index, cover.ONE), tuple(collateral)
        if any(left) and self._pool.is_open():
            due = 0 if self._pool.is_cleared(nullifier) else due
            gone = self._pool.gone(nullifier) if not due else [0] * len(left)
            left = tuple(max(0, units - out) for units, out in zip(left, gone, strict=True))
        return Locked(due, left, cover.worth(left, self.terms.prices) // cover.ONE)

    def seizure(self, collateral: Sequence[int], debt: int) -> list[int]:
        """What lenders get of this collateral, by slot, if the debt is settled."""
        worth, need = cover.worth(collateral, self.terms.prices), debt * self.terms.index
        part = cover.ONE if worth <= need else cover.up(need * cover.ONE, worth)
        return [cover.up(units * part, cover.ONE) for units in collateral]

    def unlockings(
        self, source: str, locked: Locked, proved: Proved | None, recipient: bytes
    ) -> list[Payment]:
        """The payments of the collateral that is left; the sender of the first pays what is due.

        Without a proof there is nothing to send yet. Errors: `PoolLogDiffers`.
        """
        payments = []
        for slot, (token, units) in enumerate(zip(self.terms.pledged, locked.left, strict=True)):
            data = b""
            if units and proved is not None:
                gap = self.way.gap(proved.claim.nullifier)
                data = unlock_call(proved.keys, proved.claim, proved.proof, recipient, slot, gap)
            payments.append(Payment("unlock", source, token, units, data, to=self._pool.address))
        return [payment for payment in payments if payment.units]

    def settlement(self, proved: Proved) -> Payment:
        """The payment that gives the lenders collateral for a debt. Errors: `PoolLogDiffers`."""
        gap = self.way.gap(proved.claim.nullifier)
        data = settle_call(proved.keys, proved.claim, proved.proof, gap)
        return Payment("settle", A_POSITION, self.terms.token, 0, data, to=self._pool.address)

    # ---- lenders ------------------------------------------------------------------------------

    def shares_of(self, lender: bytes) -> int:
        """Those that have left their notes for this address."""
        return self._pool.shares(lender) if self._pool.is_open() else 0

    def collections(self, lender: bytes, coming: int = 0) -> list[Payment]:
        """What a lender can collect now; or could, with the shares that are `coming` from notes."""
        has_shares, payments = self.shares_of(lender) > 0, []
        for token, units in self._fund().items() if has_shares or coming else ():
            owed = self._pool.owed(lender, token) if has_shares else 0
            if owed := owed + units * coming // max(1, self.terms.supply):
                payments.append(self._collection(lender, token, owed))
        return payments

    def _collection(self, lender: bytes, token: int, units: int) -> Payment:
        data = collect_call(lender, token)
        return Payment("collect", LENT, token, units, data, to=self._pool.address, payee=lender)

    def _fund(self) -> dict[int, int]:
        """All that lenders have got so far, by token. Slots that are not used name token 0."""
        fund = Counter({self.terms.token: self.terms.cash})
        for token, units in zip(self.terms.pledged, self.terms.seized, strict=True):
            fund[token] += units
        return {token: self._pool.fund(token) for token in fund} if self._pool.is_open() else fund

    # ---- calls of others ----------------------------------------------------------------------

    def read_offered(self, data: bytes) -> Payment:
        """The payment that a call makes now, regardless of its author.

        Errors: `PaymentUnknown` for any other call, and for one whose sender would pay a debt.
        """
        if found := arguments(COLLECT, data):
            lender, token = bytes.fromhex(found[0][2:]), found[1]
            return self._collection(lender, token, self._pool.owed(lender, token))
        if found := arguments(UNLOCK, data):
            position, slot, *_ = found
            nullifier, _, debt = position
            if slot < len(self.terms.pledged) and (not debt or self._pool.is_cleared(nullifier)):
                token, units = self.terms.pledged[slot], self.locked(*position).left[slot]
                return Payment("unlock", A_POSITION, token, units, data, to=self._pool.address)
        raise PaymentUnknown


def is_about_loans(data: bytes) -> bool:
    """Whether a call is one for `LoanExit.read_offered`."""
    return bool(arguments(COLLECT, data) or arguments(UNLOCK, data))
