"""The events of later tokens and perpetual markets."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.primitives.codec import Bytes20, Unsigned


class TokenProposed(AccountEvent, tag=170):
    """An account has proposed a token. The `Transferred` before it has burnt the fee."""

    proposal: Unsigned
    symbol: str
    contract: Bytes20
    decimals: Unsigned


class TokenTried(AccountEvent, tag=171):
    """The validator of `operator` has tried the contract that the account proposed."""

    proposal: Unsigned
    operator: Bytes20
    verdict: str
    scale: Unsigned
    reason: str


class TokenAdmitted(AccountEvent, tag=172):
    """The token that the account proposed has the id `token` now."""

    proposal: Unsigned
    symbol: str
    token: Unsigned


class PerpetualListed(AccountEvent, tag=173):
    """The account's vote has completed the resolution that opens a perpetual market."""

    market: Unsigned
