"""The checks of admission that depend on how many other envelopes are under way."""

from collections import Counter

from outcry.exchange import Admitted, SealedEnvelope
from outcry.exchange.work.pacing import LargeEnvelopes, check_pace, is_large, is_paced
from outcry.node.orders.admission_state import Checks
from outcry.node.orders.backpressure.gate import Gate
from outcry.node.orders.mempool.mempool import Mempool


class UnderWay:
    """Checks envelopes that came together, against the mempool and against each other.

    Envelopes from gossip pass no `gate`: a gateway has applied its windows, and given receipts.
    """

    def __init__(self, mempool: Mempool, gate: Gate | None) -> None:
        self._mempool = mempool
        self._gate = gate
        self._large = LargeEnvelopes(mempool.large.owner_of)
        self._sealed: Counter[bytes] = Counter()  # by account

    def admit(self, verdict: Admitted, checks: Checks, height: int) -> None:
        """Check and count an envelope. Errors: `Overdrawn`, `Busy`, those of `checks`."""
        account = verdict.transaction.account
        sealed = self._mempool.sealed_by(account) + self._sealed[account]
        checks.check(verdict, height, sealed)
        if is_paced(verdict) and (pace := checks.pace(account)):
            is_on_credit = check_pace(verdict, pace, self._mempool.large, self._large)
            if self._gate is not None:
                self._gate.take_place(verdict, pace, sealed, is_on_credit=is_on_credit)
        if is_large(verdict):
            self._large.add(verdict.id, account)
        self._sealed[account] += isinstance(verdict.transaction, SealedEnvelope)
