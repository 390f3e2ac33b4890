"""A position as its owner and its watchers know it, in numbers and in rows."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple, Self

from outcry.primitives.notes import formulas
from outcry.primitives.notes.formulas import COLLATERAL_SLOTS, UNITS_BITS
from outcry.primitives.notes.tree import Siblings, root_above
from outcry.privacy.circuit import Circuit, Value, numbered
from outcry.privacy.statements._formulas import position_of

PRICE_BITS: Final = 64  # of prices, limits and factors, in 2^-32; the verifier enforces it
WORTH_BITS: Final = UNITS_BITS + PRICE_BITS + (COLLATERAL_SLOTS - 1).bit_length()


@dataclass(frozen=True, slots=True)
class Position:
    """A loan position: what the leaf at `place` holds; `debt` is in shares, `secret` is z."""

    pledges: Sequence[int]
    debt: int
    secret: int = field(repr=False)
    since: int
    place: int
    path: Sequence[Siblings] = field(repr=False)

    @property
    def leaf(self) -> int:
        """Its hash."""
        return formulas.position_of(self.pledges, self.debt, self.secret, self.since)

    @property
    def nullifier(self) -> int:
        """What shows it as changed, liquidated or opened."""
        return formulas.nullifier_of(self.secret, self.leaf, self.place)

    @property
    def root(self) -> int:
        """That of the tree from which its path is."""
        return root_above(self.leaf, self.place, self.path)


class Holdings(NamedTuple):
    """A position's collateral and debt, as secret values of a circuit."""

    pledges: Sequence[Value]
    debt: Value
    since: Value

    @classmethod
    def allocate(cls, circuit: Circuit) -> Self:
        """New secrets, whose values `holdings_secrets` gives."""
        collateral = circuit.secrets("pledge", COLLATERAL_SLOTS)
        return cls(collateral, circuit.secret("debt"), circuit.secret("since"))

    def leaf(self, secret: Value) -> Value:
        """The hash of the position with this z."""
        return position_of(self.pledges, self.debt, secret, self.since)

    def worth(self, prices: Sequence[Value]) -> Value:
        """The value of all collateral; below 2^`WORTH_BITS`."""
        first, *others = (units * price for units, price in zip(self.pledges, prices, strict=True))
        return sum(others, first)


def holdings_secrets(position: Position) -> dict[str, int]:
    """The values of what `Holdings.asked` asks for."""
    return numbered("pledge", position.pledges) | {"debt": position.debt, "since": position.since}
