"""The check of an EdDSA signature on Baby Jubjub, as constraints."""

from collections.abc import Sequence
from functools import cache, reduce
from typing import Final

from outcry.primitives.bn254 import babyjubjub
from outcry.primitives.bn254.babyjubjub import BASE, IDENTITY, A, D, JubjubSignature, Point
from outcry.privacy.circuit import gadgets
from outcry.privacy.circuit.builder import Value
from outcry.privacy.circuit.compiled import RANGE_BITS_MAX

_S_BITS: Final = 252
_SECRETS: Final = ("key x", "key y", "nonce x", "nonce y", "s", "top of the challenge")

_Pair = Sequence[Value]


def check_signature(is_needed: Value, message: Value) -> _Pair:
    """The key that has signed the message, if `is_needed` is 1; else any key.

    s plus the subgroup's order passes too, which signs nothing new. So may the challenge plus the
    field's order, which gives a forger a second try.
    """
    circuit = message.circuit
    x, y, nonce_x, nonce_y, s, top = map(circuit.secret, _SECRETS)
    xx, yy = x * x, y * y
    circuit.equal("the key is on the curve", D * xx * yy, A * xx + yy - 1)
    key = _double(_double(_double((0 - x, y))))
    circuit.nonzero("the key is not of small order", key[0])

    challenge = gadgets.poseidon(nonce_x, nonce_y, x, y, message)
    circuit.either_zero("the challenge's top is a bit", top, 1 - top)
    lower = challenge - top * 2**RANGE_BITS_MAX
    bits = [*circuit.fits("the challenge has these bits", lower, RANGE_BITS_MAX), top]
    found = _add(_multiple(key, bits), _base_multiple(circuit.fits("s has these bits", s, _S_BITS)))
    circuit.either_zero("the signature holds in x", is_needed, found[0] - nonce_x)
    circuit.either_zero("the signature holds in y", is_needed, found[1] - nonce_y)
    return x, y


def signature_secrets(message: int, signature: JubjubSignature) -> dict[str, int]:
    """The values of what `check_signature` asks for."""
    top = signature.challenge(message) >> RANGE_BITS_MAX
    return dict(zip(_SECRETS, (*signature.key, *signature.r, signature.s, top), strict=True))


def _add(one: _Pair, other: _Pair) -> _Pair:
    """Six rows, or five for a doubling. No divisor is 0 for points of the curve."""
    (x1, y1), (x2, y2), quotient = one, other, one[0].circuit.quotient
    mixed, first = (y1 - A * x1) * (x2 + y2), x1 * y2
    second = first if one is other else y1 * x2
    bend = D * first * second
    return quotient(first + second, 1 + bend), quotient(mixed + A * first - second, 1 - bend)


def _double(point: _Pair) -> _Pair:
    return _add(point, point)


def _multiple(point: _Pair, bits: Sequence[Value]) -> _Pair:
    """A multiple of any point, by windows of two bits from the highest down."""
    circuit, twice = point[0].circuit, _double(point)
    thrice = _add(twice, point)

    def either(bit: Value, one: Sequence[Value | int], other: _Pair) -> _Pair:
        return [circuit.product(bit, b - a, plus=a) for a, b in zip(one, other, strict=True)]

    windows = [
        either(high, either(low, IDENTITY, point), either(low, twice, thrice))
        for low, high in zip(bits[::2], bits[1::2], strict=True)
    ]
    return reduce(lambda total, one: _add(_double(_double(total)), one), reversed(windows))


def _base_multiple(bits: Sequence[Value]) -> _Pair:
    """A multiple of the base point. Three rows look up each window of three bits."""
    circuit, windows = bits[0].circuit, []
    for start in range(0, len(bits), 3):
        low, middle, high = bits[start : start + 3]
        cases, point = gadgets.cases(low, middle), []
        for column in zip(*_base_window(start), strict=True):
            below, above = circuit.weighted(column[:4], cases), circuit.weighted(column[4:], cases)
            point.append(circuit.product(high, above - below, plus=below))
        windows.append(point)
    total: _Pair = windows[0]
    return reduce(_add, windows[1:], total)


@cache
def _base_window(start: int) -> list[Point]:
    step = babyjubjub.multiply(_base_window(start - 3)[4], 2) if start else BASE
    return [babyjubjub.multiply(step, digit) for digit in range(8)]
