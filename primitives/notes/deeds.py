"""What a proof can do beside paying: open a position, change one, or lend. All of it is public.

`exchange.loans` has the rules, and `primitives.notes.cover` the arithmetic.
"""

from collections.abc import Sequence
from typing import Annotated, Final, TypeAlias

import msgspec

from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.codec import AMOUNT_MAX, Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.notes.formulas import PLEDGES, WORTH_BITS

SEALED_BYTES: Final = 80  # 32 secret bytes in a sealed box of libsodium
POSITION_SALT_BYTES: Final = 16
SURPLUS_BOUND_MIN: Final = 1 << 32  # so that no scaled worth comes near the order of the field

_OPENING: Final = "outcry/loans/opening/1"

BySlot: TypeAlias = tuple[Unsigned, Unsigned, Unsigned, Unsigned]
"""One number for each pledge of a position."""
Sealed = Annotated[bytes, msgspec.Meta(min_length=SEALED_BYTES, max_length=SEALED_BYTES)]
Signed = Annotated[int, msgspec.Meta(ge=-AMOUNT_MAX, le=AMOUNT_MAX)]
_Salt = Annotated[
    bytes, msgspec.Meta(min_length=POSITION_SALT_BYTES, max_length=POSITION_SALT_BYTES)
]

NO_PLEDGES: Final[BySlot] = (0, 0, 0, 0)


class Quote(Record):
    """The price of a unit of each pledge, and of a share of debt, in 2^-32 of the lent token's."""

    prices: BySlot
    index: Unsigned


class Opening(Record, tag=1):
    """An empty position wants to be a `leaf`. Its secret z is `sealed` to the watch `key`, and
    follows from the `salt` for its owner."""

    leaf: Bytes32
    key: Bytes32
    sealed: Sealed
    salt: _Salt

    def name(self) -> bytes:
        """32 bytes by which validators vouch for it."""
        return digest(_OPENING, bytes(32), codec.encode(self))


class Change(Record, tag=2):
    """Some position has changed its pledge in `slot`, or else its debt.

    gains   no pledge has left it
    lent    the units that lenders gave for `debt` more shares; both below 0 for a repayment
    limit   what its pledges are worth at least for each share afterwards, at these `prices`

    No token has the last slot. From version 6 on, its price can hold the units that are `shown`.
    """

    slot: Annotated[int, msgspec.Meta(ge=0, lt=PLEDGES)] | None
    gains: bool
    lent: Signed
    debt: Signed
    limit: Unsigned
    prices: BySlot

    @property
    def slots(self) -> list[int]:
        """As a claim names the slot."""
        return [int(slot == self.slot) for slot in range(PLEDGES)]

    @property
    def is_relief(self) -> bool:
        """Whether the position can only have become safer."""
        return self.gains and self.debt <= 0

    @property
    def shown(self) -> int:
        """The units that have entered or left the slot, at least; 0 if that is hidden."""
        return 0 if self.slot is None else self.prices[-1]

    @property
    def counted(self) -> BySlot:
        """The prices alone."""
        return by_slot(self.prices[:-1]) if self.shown else self.prices

    @property
    def surplus_bound(self) -> int:
        """A shown pledge leaves its position less than this above the limit: half its worth."""
        price = 0 if self.slot is None else self.counted[self.slot]
        return max(SURPLUS_BOUND_MIN, self.shown * price // 2)

    def claimed(self) -> tuple[int, int, list[int]]:
        """(gains, limit, prices) as inputs of the proof; docs/statements.md says what they show."""
        if not self.shown:
            return int(self.gains), self.limit, list(self.prices)
        inverse = pow(self.shown if self.gains else -self.shown, -1, ORDER)
        scale = (1 << WORTH_BITS) // self.surplus_bound if self.gains else 1
        return inverse, self.limit * scale, [price * scale for price in self.counted]


class Conversion(Record, tag=3):
    """The public units go to the lenders, who give a note of the token `into` for them: their
    shares for money, or money for their shares."""

    into: Unsigned


Deed: TypeAlias = Opening | Change | Conversion


def by_slot(numbers: Sequence[int]) -> BySlot:
    """Those of the first slots, and 0 for the others."""
    first, second, third, fourth = *numbers, *NO_PLEDGES[len(numbers) :]
    return first, second, third, fourth


def masked(prices: BySlot, counting: Sequence[bool]) -> BySlot:
    """The prices of the slots that count, and 0 for the others."""
    return by_slot([price * counts for price, counts in zip(prices, counting, strict=False)])
