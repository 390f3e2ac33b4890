"""The events of providers and sponsors, of conversions and of flash loans."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.events.base import Posting, PostingContext
from outcry.primitives.codec import Unsigned


class LiquidityAdded(AccountEvent, tag=150):
    """A position has opened with `base` and `quote` units; `cover` is set aside for it."""

    market: Unsigned
    position: Unsigned
    lower: int
    upper: int
    base: Unsigned
    quote: Unsigned
    is_range_order: bool
    cover: Unsigned


class LiquidityRemoved(AccountEvent, tag=151):
    """A position has ended with `base` and `quote` units, apart from its earnings.

    `reason`: removed, filled (a range order), displaced (by larger ones), closed (its market or
    account), withdrawn (through the vault).
    """

    market: Unsigned
    position: Unsigned
    base: Unsigned
    quote: Unsigned
    reason: str


class PoolTransfer(AccountEvent, tag=152):
    """An account has got `units` from the pools' account, or below 0 has paid them to it.

    Apart from trades, pools move money only so. `position` is 0 for a sponsor.
    `reason`: for providers principal, fees, rewards, cover, move (of the pool's price); for
    sponsors reward_funding, cover_funding; for the fee account forfeit, move.
    """

    market: Unsigned
    position: Unsigned
    token: Unsigned
    units: int
    reason: str

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        return [(self.account, self.token, self.units)]


class RewardFunded(AccountEvent, tag=153):
    """`units` of a token flow to a pool's providers until block time `until_ms`."""

    market: Unsigned
    token: Unsigned
    units: Unsigned
    until_ms: Unsigned


class Converted(AccountEvent, tag=154):
    """The orders before this event have turned `given` units of one token into `got` of another."""

    given_token: Unsigned
    given: Unsigned
    got_token: Unsigned
    got: Unsigned


class FlashLoanTaken(AccountEvent, tag=155):
    """An account has borrowed `units` of a token until the end of its envelope."""

    token: Unsigned
    units: Unsigned


class FlashLoanRepaid(AccountEvent, tag=156):
    """An account has given back the `units` of a flash loan."""

    token: Unsigned
    units: Unsigned
