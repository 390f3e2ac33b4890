"""Which proven state the validators operate, and what they offer in it."""

from typing import Annotated, Final, Literal

import msgspec
from msgspec.structs import astuple

from outcry.exchange.types.genesis import FeePpm, Symbol
from outcry.features.states.types.markets import (
    OperatorTerms,
    StateMarket,
    StateTokenNumber,
    StepUnits,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.hashing import digest

MARKETS_ITEMS_MAX: Final = 64  # beyond this or the next four, a motion is malformed
TOKENS_ITEMS_MAX: Final = 256
BLOCK_S_MAX: Final = 600
BLOCK_SLOTS_MAX: Final = 752
BACKLOG_SLOTS_MAX: Final = 12_000
PROVED_SLOTS_MAX: Final = 64_000  # that await confirmation; more: orders are refused with E788
WAITING_S_MAX: Final = 2_400  # of a block that is not final; longer: orders are refused with E788
OPERATED: Final = "outcry/proven/1"  # stands before the `ProvenLocation` in the root's counters

StateAccountNumber = Annotated[int, msgspec.Meta(ge=0, lt=1 << 24)]
ProvenBlockState = Literal["matched", "committed", "proved", "final", "void"]
ProvenCondition = Literal["running", "foreign_block", "closed"]
"""With a foreign block, the chain has one that the exchange has not made."""


class ProvenLocation(Record):
    """State number `state` of the contracts `States` at `contract`, and `Blocks` at `blocks`."""

    contract: Bytes20
    blocks: Bytes20
    state: Unsigned


class ProvenToken(Record):
    """The exchange's `token`, with the same unit in the state. A payment costs `fee_units`."""

    token: Unsigned
    fee_units: Unsigned


class ProvenMarket(Record):
    """The signed form of a `StateMarket`, whose tokens go by their numbers in the state."""

    symbol: Symbol
    base: StateTokenNumber
    quote: StateTokenNumber
    lot_units: StepUnits
    tick_units: StepUnits
    maker_ppm: FeePpm
    taker_ppm: FeePpm
    minimum_units: Unsigned

    @property
    def identity(self) -> tuple[str, int, int, int, int]:
        """What no later resolution can change."""
        return self.symbol, self.base, self.quote, self.lot_units, self.tick_units


class ProvenTerms(Record):
    """The `tokens` by their numbers in the state, and its `markets`.

    A block is cut with `block_slots`, or after `block_s`. Markets wait while more than
    `backlog_slots` are unproved.
    """

    location: ProvenLocation
    tokens: Annotated[list[ProvenToken], msgspec.Meta(max_length=TOKENS_ITEMS_MAX)]
    markets: Annotated[list[ProvenMarket], msgspec.Meta(max_length=MARKETS_ITEMS_MAX)]
    block_s: Annotated[int, msgspec.Meta(ge=1, le=BLOCK_S_MAX)]
    block_slots: Annotated[int, msgspec.Meta(ge=4, le=BLOCK_SLOTS_MAX)]
    backlog_slots: Annotated[int, msgspec.Meta(ge=1, le=BACKLOG_SLOTS_MAX)]

    def offered(self) -> OperatorTerms:
        """Markets and fees as a plain operator has them."""
        markets = tuple(StateMarket(*astuple(market)) for market in self.markets)
        return OperatorTerms(markets, tuple(token.fee_units for token in self.tokens))

    def token_id(self, number: int) -> int | None:
        """The exchange's id of a token of the state; None if the terms do not list it."""
        return self.tokens[number].token if number < len(self.tokens) else None


def provers_address(network: bytes) -> bytes:
    """The account of the signed ledger that pays provers. Nobody has its key."""
    return digest("outcry/provers/1", network)[:20]
