"""The prices that solvers publish."""

from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import TokenId
from outcry.exchange.types.genesis import Units
from outcry.features.crosschain.types.terms import ChainAddress, ChainId, ChainUnits, SwapDirection
from outcry.primitives import codec, secp256k1
from outcry.primitives.codec import Bytes20, Bytes65, Record, Unsigned
from outcry.primitives.hashing import digest

QUOTES_ITEMS_MAX: Final = 16  # of one solver; more: E101
QUOTE_MS_MAX: Final = 600_000  # quotes that expire later: E038


class SolverQuote(Record):
    """An offer to swap `units_min` to `units_max` of `token` for `asset` on `chain`.

    `units_max` are worth `payment_max` of the asset, and other amounts in proportion. The solver
    keeps `fee` units of the token, and adds `gas` to its payment in a withdrawal.
    """

    direction: SwapDirection
    token: TokenId
    chain: ChainId
    asset: ChainAddress
    units_min: Units
    units_max: Units
    payment_max: ChainUnits
    fee: Unsigned
    gas: ChainUnits

    def units_for(self, payment: int) -> int:
        """The units that a deposit of `payment` brings, rounded down; 0 if it is not offered."""
        units = payment * self.units_max // max(1, int(self.payment_max)) - self.fee
        return units if self.units_min <= units <= self.units_max else 0

    def payment_for(self, units: int) -> int:
        """The payment that a withdrawal of `units` brings, rounded down; 0 if it is not offered."""
        payment = max(0, units - self.fee) * int(self.payment_max) // self.units_max
        return payment if self.units_min <= units <= self.units_max else 0


class QuoteSheet(Record):
    """All quotes of a solver until block time `expires_ms`, signed with its wallet's key."""

    solver: Bytes20
    quotes: Annotated[list[SolverQuote], msgspec.Meta(max_length=QUOTES_ITEMS_MAX)]
    expires_ms: Unsigned
    signature: Bytes65

    def digest(self, network: bytes) -> bytes:
        """What the solver signs."""
        signed = codec.encode([self.solver, self.quotes, self.expires_ms])
        return digest("outcry/crosschain/quotes/1", network, signed)

    def is_signed(self, network: bytes) -> bool:
        """Whether the solver has signed it. Traders check this, the exchange does not."""
        return secp256k1.recover(self.digest(network), self.signature) == self.solver
