"""Polynomials over the scalars, given by their values at the powers of a root of unity.

Values and coefficients are packed (`field.pack_scalars`), each below the order. Values that
are left out at the end are 0.
"""

from dataclasses import dataclass
from typing import Final, Self

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, pack_scalars

DOMAIN_POINTS_MAX: Final = 1 << 28  # the scalars have no root of unity for more: ValueError

_GENERATOR: Final = 5  # of all scalars but 0


@dataclass(frozen=True)
class Domain:
    """An evaluation domain: the `size` powers of `root`; row j of a circuit belongs to the j-th."""

    size: int

    def __post_init__(self) -> None:
        if not 2 <= self.size <= DOMAIN_POINTS_MAX or self.size.bit_count() != 1:
            raise ValueError(f"there is no domain of {self.size} points")

    @classmethod
    def covering(cls, rows: int) -> Self:
        """The least that has a point for each row."""
        return cls(1 << max(rows - 1, 1).bit_length())

    @property
    def root(self) -> int:
        """The scalar whose `size`-th power is the first that is 1."""
        return pow(_GENERATOR, (ORDER - 1) // self.size, ORDER)

    def interpolate(self, values: bytes) -> bytes:
        """The coefficients of the polynomial with these values, the constant first."""
        return self._transform("polynomial_through", values)

    def quotient(self, a: bytes, b: bytes) -> bytes:
        """The `size` - 1 coefficients of A * B // (X^size - 1), from the values of A and B."""
        return self._transform("polynomial_quotient", a, b)[:-SCALAR_BYTES]

    def _transform(self, function: str, *polynomials: bytes) -> bytes:
        length = self.size * SCALAR_BYTES
        if any(len(values) > length or len(values) % SCALAR_BYTES for values in polynomials):
            raise ValueError(f"these are not the values at up to {self.size} points")
        filled = [bytearray(values.ljust(length, b"\0")) for values in polynomials]
        result = bytearray(length)
        kernel.call(function, result, *filled, self.size, pack_scalars([self.root]))
        return bytes(result)
