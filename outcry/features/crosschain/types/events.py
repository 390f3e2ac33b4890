"""The events of solvers and locks. Trader and solver each get those of their lock."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class SolverBondSet(AccountEvent, tag=250):
    """A solver's `bond` is now this many units of the stake token."""

    bond: Unsigned


class QuotesPublished(AccountEvent, tag=251):
    """A solver has `count` quotes until block time `expires_ms`."""

    count: Unsigned
    expires_ms: Unsigned


class LockOpened(AccountEvent, tag=252):
    """The `owner` has `units` of `token` reserved for a swap with the `payer`."""

    lock: Bytes32
    owner: Bytes20
    payer: Bytes20
    token: Unsigned
    units: Unsigned


class LockChanged(AccountEvent, tag=253):
    """A lock's `change`: confirmed, cancelled, taken, taken_back, returned or closed.

    If it was taken or taken back, `share` is the published scalar, and `penalty` what the trader
    gets of the solver's bond. Transfers follow for the penalty, and for a lock that was taken.
    """

    lock: Bytes32
    change: str
    share: bytes
    penalty: Unsigned
