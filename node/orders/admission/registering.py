"""Rate limits on validator registrations, whose proofs cost as much as forty signatures.

They are checked last, if the account could have a validator: one of each account now and then,
whatever others do, and a limited number a second of all that come more often, and of each validator
that pushes them.
"""

import trio

from outcry.node.faults import TooManyRequests
from outcry.primitives.rates import RateTable

REGISTRATION_PAUSE_S = 600  # an account that registers no more often is always served
REGISTRATIONS_PER_SECOND = 5  # of all others together, with a burst of twice as many; more: E429
REGISTRATIONS_PUSHED_PER_SECOND = 10  # by one validator, likewise; more are fetched when needed
REGISTERING_ITEMS_MAX = 4_096  # accounts and validators whose rates are remembered


class RegistrationLimiter:
    """One node's rate limiter for validator registrations."""

    def __init__(self) -> None:
        self._seldom = RateTable(1 / REGISTRATION_PAUSE_S, REGISTERING_ITEMS_MAX)
        self._often = RateTable(REGISTRATIONS_PER_SECOND, 1)
        self._pushing = RateTable(REGISTRATIONS_PUSHED_PER_SECOND, REGISTERING_ITEMS_MAX)

    def admit(self, account: bytes) -> None:
        """Count a registration that a client sends. Errors: `TooManyRequests`."""
        now_s = trio.current_time()
        if not (self._seldom.take(account, now_s) or self._often.take("all", now_s)):
            raise TooManyRequests(
                f"a node takes {REGISTRATIONS_PER_SECOND} registrations a second from accounts "
                "that have registered in the last ten minutes; send yours again in a second"
            )

    def admits_pushed(self, sender: int) -> bool:
        """Count one that validator `sender` pushes; whether it is checked."""
        return self._pushing.take(sender, trio.current_time())
