"""The checks of admission that depend on how many other envelopes are under way."""

from collections import Counter

from outcry.exchange import Admitted, SealedEnvelope
from outcry.exchange.work.pacing import Places, Window, check_pace, is_large, is_paced
from outcry.node.orders.admission_state import Checks
from outcry.node.orders.mempool import Mempool


class UnderWay:
    """Counts the mempool's envelopes, and those that have passed of some that came together.

    Envelopes from gossip have no `window`: a gateway has applied its own, and has given receipts.
    """

    def __init__(self, mempool: Mempool, window: Window | None) -> None:
        self._mempool = mempool
        self._window = window
        self._large = Places(mempool.large.owner_of)
        self._paced = Places(mempool.large.owner_of)
        self._sealed: Counter[bytes] = Counter()  # by account

    def admit(self, item: Admitted, checks: Checks, height: int) -> None:
        """Check one more envelope, and count it. Errors: `Overdrawn`, and those of `checks`."""
        account, window = item.transaction.account, self._window
        checks.check(item, height, self._mempool.sealed_by(account) + self._sealed[account])
        if not is_paced(item):
            return
        if window is not None:
            window = Window(window.size, window.taken + self._paced.places)
        check_pace(item, checks.pace(account), self._mempool.large, self._large, window=window)
        self._paced.add(item.id, account)
        if is_large(item):
            self._large.add(item.id, account)
        self._sealed[account] += isinstance(item.transaction, SealedEnvelope)
