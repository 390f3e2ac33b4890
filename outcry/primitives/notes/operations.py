"""The loan operations that a proof can do beside paying: open a position, change one, or lend.

All their fields are public.

`features.loans.rules` has the rules, and `primitives.notes.cover` the arithmetic.
"""

from collections.abc import Sequence
from typing import Annotated, Final, TypeAlias

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX, Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.notes.formulas import COLLATERAL_SLOTS

SEALED_BYTES: Final = 80  # 32 secret bytes in a sealed box of libsodium
POSITION_SALT_BYTES: Final = 16
SHARES_SYMBOL: Final = "SHARES"  # of the token that lenders get

_OPENING: Final = "outcry/loans/opening/1"

BySlot: TypeAlias = tuple[Unsigned, Unsigned, Unsigned, Unsigned]
"""One number for each collateral token of a position."""
Sealed = Annotated[bytes, msgspec.Meta(min_length=SEALED_BYTES, max_length=SEALED_BYTES)]
Signed = Annotated[int, msgspec.Meta(ge=-AMOUNT_MAX, le=AMOUNT_MAX)]
_Salt = Annotated[
    bytes, msgspec.Meta(min_length=POSITION_SALT_BYTES, max_length=POSITION_SALT_BYTES)
]

NO_COLLATERAL: Final[BySlot] = (0, 0, 0, 0)


class Quote(Record):
    """The unit price of each collateral token and of a debt share, in 2^-32 of the lent token's."""

    prices: BySlot
    index: Unsigned


class Opening(Record, tag=1):
    """The loan operation that opens an empty position as a `leaf`.

    Its secret z is `sealed` to the watch `key`, and follows from the `salt` for its owner.
    """

    leaf: Bytes32
    key: Bytes32
    sealed: Sealed
    salt: _Salt

    def name(self) -> bytes:
        """32 bytes by which validators vouch for it."""
        return digest(_OPENING, bytes(32), codec.encode(self))


class Change(Record, tag=2):
    """The loan operation that changes some position's collateral in `slot`, or else its debt.

    gains   no collateral has left it
    lent    the units that lenders gave for `debt` more shares; both below 0 for a repayment
    limit   what its collateral is worth at least for each share afterwards, at these `prices`
    """

    slot: Annotated[int, msgspec.Meta(ge=0, lt=COLLATERAL_SLOTS)] | None
    gains: bool
    lent: Signed
    debt: Signed
    limit: Unsigned
    prices: BySlot

    @property
    def slots(self) -> list[int]:
        """As a claim names the slot."""
        return [int(slot == self.slot) for slot in range(COLLATERAL_SLOTS)]

    @property
    def is_relief(self) -> bool:
        """Whether the position can only have become safer."""
        return self.gains and self.debt <= 0


class Conversion(Record, tag=3):
    """The loan operation in which the public units go to the lenders, who give a note of the token
    `into` for them: their shares for money, or money for their shares."""

    into: Unsigned


LoanOperation: TypeAlias = Opening | Change | Conversion


def by_slot(numbers: Sequence[int]) -> BySlot:
    """Those of the first slots, and 0 for the others."""
    first, second, third, fourth = *numbers, *NO_COLLATERAL[len(numbers) :]
    return first, second, third, fourth


def masked(prices: BySlot, counting: Sequence[bool]) -> BySlot:
    """The prices of the slots that count, and 0 for the others."""
    return by_slot([price * counts for price, counts in zip(prices, counting, strict=False)])
