"""The proposal of a token, and operators' motions for tokens and perpetual markets."""

from decimal import Decimal
from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.genesis import StakingGenesis, Units
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.features.listings.types import StepUnits
from outcry.primitives.codec import Bytes20, Unsigned

SYMBOL_CHARS_MAX: Final = 10  # leaves room for a number in a market's name; more: E101
DECIMALS_MAX: Final = 9  # of a token, and the power of ten of a lot either way; more: E101
FEES_PER_STAKE: Final = 10  # this many proposals cost the least stake of a validator

AssetSymbol = Annotated[
    str,
    msgspec.Meta(
        pattern=rf"^[A-Z0-9]{{1,{SYMBOL_CHARS_MAX}}}\Z",
        description=f"up to {SYMBOL_CHARS_MAX} capitals and digits",
    ),
]


class ProposeToken(Action, tag=90):
    """Burn a fee, and have validators try an ERC-20 contract. A token is 10**`decimals` units."""

    scope = Scope.TRANSFER | Scope.WITHDRAW
    weight = 20

    symbol: AssetSymbol
    contract: Bytes20
    decimals: Annotated[int, msgspec.Meta(ge=0, le=DECIMALS_MAX)]


class AdmitToken(Motion, tag=91):
    """Admit the token of a `proposal`, which must be for this `symbol` and `contract`.

    Deposits in pools are sized in multiples of `size_units`. Validators send the withdrawals that
    offer `payout_fee_units`; None: they send none.
    """

    kind = "token"
    weight = 20

    proposal: Unsigned
    symbol: AssetSymbol
    contract: Bytes20
    size_units: Units
    payout_fee_units: Unsigned | None = None

    def text(self) -> str:
        fee = "none" if self.payout_fee_units is None else f"{self.payout_fee_units} units"
        size = f"{self.size_units} units"
        return f"{self.symbol}, proposal {self.proposal}, size {size}, payout fee {fee}"


class ListPerpetual(Motion, tag=92):
    """Open a perpetual market. A lot is 10**`lot_exponent` of the `asset`, and a tick is
    `tick_units` of the margin token for one lot."""

    kind = "perpetual"
    weight = 70

    asset: AssetSymbol
    lot_exponent: Annotated[int, msgspec.Meta(ge=-DECIMALS_MAX, le=DECIMALS_MAX)]
    tick_units: StepUnits

    @property
    def lot(self) -> Decimal:
        """The amount of the asset in one lot."""
        return Decimal(f"1e{self.lot_exponent}")

    def text(self) -> str:
        return f"{self.asset}-PERP, size step {self.lot:f}, tick {self.tick_units} units"


def proposal_fee(staking: StakingGenesis) -> int:
    """What a proposal burns, in units of the stake token, rounded up."""
    return -(-staking.stake_min // FEES_PER_STAKE)
