"""The accounting of locks: money leaves its owner only by consent, and for the payer's share."""

from collections import Counter
from typing import NamedTuple

from outcry.exchange.types.events import Transferred
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.events import LockChanged, LockOpened, SolverBondSet
from tests.all_features.findings import require
from tests.exchange.world import NETWORK


class UnsignedWallet(NamedTuple):
    """Stands for a wallet, since histories have no keys: a signature is signer and digest."""

    address: bytes

    def sign(self, digest: bytes) -> bytes:
        return (self.address + digest).ljust(65)

    def sign_text(self, text: str) -> bytes:
        return self.address + text[-32:].encode()

    @staticmethod
    def recover(digest: bytes, signature: bytes) -> bytes | None:
        return signature[:20] if signature[20:52] == digest else None


class LockLedger:
    """The open locks, solvers' bonds, and the transfers that ended locks allow."""

    EVENTS = (SolverBondSet, LockOpened, LockChanged)

    def __init__(self, mandates, stake_token: int) -> None:
        self._mandates, self._stake_token = mandates, stake_token
        self._open, self._confirmed = set[bytes](), set[bytes]()
        self._bonds = Counter[bytes]()
        self._due: list[tuple[bytes, bytes, int, int]] = []

    def book(self, event) -> None:
        """Book one of the `EVENTS`; of the two about a lock, the solver's."""
        if isinstance(event, SolverBondSet):
            self._bonds[event.account] = event.bond
        elif event.account == (terms := self._mandates.locks[event.lock]).solver:
            if isinstance(event, LockOpened):
                self._mandates.use(event.source, terms.solver, 1, ("lock", event.lock))
                self._open.add(event.lock)
            elif event.change == "confirmed":
                self._mandates.use(event.source, terms.owner, 1, ("confirm", event.lock))
                self._confirmed.add(event.lock)
            elif event.change not in ("cancelled", "closed"):
                self._end(event, terms)

    def _end(self, event: LockChanged, terms) -> None:
        require(event.lock in self._open, "the lock has ended before")
        self._open.remove(event.lock)
        taker = terms.payer if event.change == "taken" else terms.owner
        if event.change == "returned":
            self._mandates.use(event.source, terms.payer, 1, ("return", event.lock))
        else:
            share = KeyShare(NETWORK, UnsignedWallet(taker), terms).take().share
            require(event.share == share, "the taker has not published its share")
        if event.change == "taken":
            self._due.append((terms.owner, terms.payer, terms.token, terms.units))
        if event.penalty:
            is_missed = taker == terms.trader and (event.lock in self._confirmed) == (
                taker == terms.owner
            )
            require(is_missed and event.penalty <= self._bonds[terms.solver], "it is no penalty")
            self._due.append((terms.solver, terms.trader, self._stake_token, event.penalty))

    def allows(self, event: Transferred) -> bool:
        """Rule: a lock that was just taken is paid, and then its penalty."""
        is_due = self._due[:1] == [(event.account, event.recipient, event.token, event.units)]
        del self._due[:is_due]
        return is_due

    def end_block(self) -> None:
        """Check that all was paid. Errors: `Violation`."""
        require(not self._due, "a lock was taken, and not paid")

    def claims(self) -> Counter[tuple[bytes, int]]:
        """What confirmed locks add to the leaves of rollup blocks, or take from them."""
        claims = Counter[tuple[bytes, int]]()
        for terms in map(self._mandates.locks.get, self._open & self._confirmed):
            claims[terms.owner, terms.token] -= terms.units
            claims[terms.payer, terms.token] += terms.units
        return claims
