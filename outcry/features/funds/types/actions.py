"""The actions of funds' providers and of the treasury, and operators' motions about both."""

from collections.abc import Sequence
from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action, GenesisTokenId, MarketId
from outcry.exchange.types.genesis import Units
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.types.terms import FUNDS_MAX, RANGE_DOUBLINGS_MAX, PrivacyLevel
from outcry.features.notes.types.actions import Spend
from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned
from outcry.primitives.notes.claims import TransactionClaim, narrowed_context
from outcry.primitives.notes.entries import ShieldBox

_PURCHASE: Final = "outcry/funds/purchase/1"
_REDEMPTION: Final = "outcry/funds/redemption/1"

FundId = Annotated[int, msgspec.Meta(ge=FIRST_FUND_ID, lt=FIRST_FUND_ID + FUNDS_MAX)]
"""The token of a fund's shares, which also names the fund."""


class OpenFund(Motion, tag=140):
    """Open the next `fund`, for a `standard_range` in a market's liquidity pool.

    `factory` is the contract that deploys its exit contract.
    """

    kind = "fund"
    weight = 15

    fund: FundId
    market: MarketId
    exponent: Annotated[int, msgspec.Meta(ge=-RANGE_DOUBLINGS_MAX, le=RANGE_DOUBLINGS_MAX)] | None
    factory: Bytes20

    def text(self) -> str:
        prices = "all prices" if self.exponent is None else f"prices from 2^{self.exponent} units"
        return f"fund {self.fund}, market {self.market}, {prices}, factory 0x{self.factory.hex()}"


class AppointTreasury(Motion, tag=141):
    """Make an `account` the treasury, which alone can allocate money to queues."""

    kind = "treasury"
    weight = 10

    account: Bytes20

    def text(self) -> str:
        return f"0x{self.account.hex()}"


class BuyShares(Action, tag=142):
    """Relay two proofs that buy `shares` of a fund from notes, both or neither.

    Each makes public its fee and the most that it pays. They have no recipient, and the same blank,
    which gets the shares and the change.
    """

    scope = Spend.scope
    weight = 250

    fund: FundId
    shares: Units
    base: Spend
    quote: Spend

    @property
    def spends(self) -> tuple[Spend, Spend]:
        """That of the base token, and that of the quote token."""
        return self.base, self.quote

    @property
    def nullifiers(self) -> tuple[bytes, ...]:
        """Those of both proofs."""
        return self.base.nullifiers + self.quote.nullifiers

    @property
    def last_valid(self) -> int:
        """The last height at which both proofs hold."""
        return min(self.base.last_valid, self.quote.last_valid)

    def claims(self, network: bytes, relayer: bytes) -> list[TransactionClaim]:
        """What the two proofs must show, if this account brings them."""
        claims = []
        for spend, other in zip(self.spends, reversed(self.spends), strict=True):
            payment = spend.claim(network, relayer)
            context = purchase_context(payment.context, self.fund, self.shares, other.nullifiers)
            claims.append(payment._replace(context=context))
        return claims


class RedeemShares(Spend, tag=143):
    """Relay a proof that redeems `out` shares of the fund `token`. There is no `recipient`.

    The blank gets both tokens of the fund, less the `fee` in the one that is `fee_token`.
    """

    weight = 200

    token: FundId
    fee_token: GenesisTokenId

    def claim(self, network: bytes, carrier: bytes) -> TransactionClaim:
        """What the proof must show, if this account brings it."""
        payment = Spend.claim(self, network, carrier)
        return payment._replace(context=redemption_context(payment.context, self.fee_token))


class JoinQueue(Action, tag=144):
    """Take a ticket for `shares` of a fund, to be bought in a batch of at least `level` owners.

    It reserves `base` and `quote`, the most that it pays, and a shielding's fee in the quote token.
    The shares become a note at `address`.
    """

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 45

    fund: FundId
    shares: Units
    level: PrivacyLevel
    base: Unsigned
    quote: Unsigned
    address: Bytes32
    box: ShieldBox


class CancelTicket(Action, tag=145):
    """Leave a queue, at no cost."""

    scope = Scope.TRANSFER
    weight = 5

    ticket: Unsigned


class Allocate(Action, tag=146):
    """Reserve the treasury's money for a queue, for an hour, instead of what is reserved for it.

    `stake_units` pay the fees of its batches, and `dollar_units` interest for the wait.
    """

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 10

    fund: FundId
    shares: Units
    stake_units: Unsigned
    dollar_units: Unsigned

    def only_releases(self) -> bool:
        return not (self.stake_units or self.dollar_units)


def purchase_context(payment: int, fund: int, shares: int, others: Sequence[bytes]) -> int:
    """The context of a purchase's proof, from that as a `payment` and the other's nullifiers."""
    return narrowed_context(payment, _PURCHASE, codec.encode([fund, shares, *others]))


def redemption_context(payment: int, fee_token: int) -> int:
    """The context of a redemption's proof, from its context as a `payment`."""
    return narrowed_context(payment, _REDEMPTION, codec.encode([fee_token]))
