"""Baby Jubjub (ERC-2494), and circomlib's EdDSA with Poseidon on it.

    signature = JubjubKey(seed).sign(message)
    verify(message, signature)

Keys and nonces come from SHA-512, where circomlib takes BLAKE-512: it accepts these signatures,
but makes another key of a seed. Secrets stay bytes here, since Python's integers take varying time.
"""

from hashlib import sha512
from typing import Final, NamedTuple

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, from_word, pack_scalars, to_word
from outcry.primitives.bn254.poseidon import poseidon

Point = tuple[int, int]

SEED_BYTES: Final = 32
A: Final = 168_700
D: Final = 168_696
COFACTOR: Final = 8
SUBGROUP: Final = 2736030358979909402780800718157159386076813972158567259200215660948447373041
IDENTITY: Final[Point] = 0, 1
BASE: Final[Point] = (
    5299619240641551281634865583518297030282874472190772894086521144482721001553,
    16950150798460657717958625567821834550301663161624707787222815936182638968203,
)


class JubjubSignature(NamedTuple):
    """`s` B = `r` + 8 h `key`, where h is the `challenge`."""

    key: Point
    r: Point
    s: int

    def challenge(self, message: int) -> int:
        """The hash that binds nonce, key and message."""
        return poseidon(*self.r, *self.key, message)


class JubjubKey:
    """A signing key from a seed of 32 bytes, and its `public` point. Errors: ValueError."""

    def __init__(self, seed: bytes) -> None:
        if len(seed) != SEED_BYTES:
            raise ValueError(f"a seed has {SEED_BYTES} bytes, not {len(seed)}")
        self._seed = seed
        self._scalar = _secret_scalar(seed)
        self.public = _sum(self._scalar, BASE)

    def sign(self, message: int) -> JubjubSignature:
        """The signature of a scalar, the same each time. Errors: ValueError for other numbers."""
        if not 0 <= message < ORDER:
            raise ValueError("a message is a number from 0 to below the order")
        nonce, s = _secret_scalar(self._seed + to_word(message)), bytearray(SCALAR_BYTES)
        unsigned = JubjubSignature(self.public, _sum(nonce, BASE), 0)
        factor = pack_scalars([COFACTOR * unsigned.challenge(message) % SUBGROUP])
        kernel.call("jubjub_respond", s, nonce, factor, self._scalar)
        return unsigned._replace(s=from_word(bytes(s)) % SUBGROUP)


def verify(message: int, signature: JubjubSignature) -> bool:
    """Whether the signature holds, for any integers. The circuit accepts all that this accepts."""
    key, r, s = signature
    if not (is_key(key) and _is_point(r) and 0 <= s < SUBGROUP and 0 <= message < ORDER):
        return False
    factor = COFACTOR * (-signature.challenge(message) % SUBGROUP)
    return _sum(pack_scalars([s, factor]), BASE, key) == tuple(r)


def is_key(point: Point) -> bool:
    """Whether a point is on the curve and not of small order."""
    x, y = point  # the three factors are 0 at the orders 1 and 2, at 4, and at 8
    return _is_point(point) and x * y * (y * y - A * x * x) % ORDER != 0


def add(one: Point, other: Point) -> Point:
    """The sum of two points of the curve."""
    return _sum(pack_scalars([1, 1]), one, other)


def multiply(point: Point, factor: int) -> Point:
    """A multiple of a point of the curve, by a public factor."""
    return _sum(pack_scalars([factor % (COFACTOR * SUBGROUP)]), point)


def _is_point(point: Point) -> bool:
    x, y = point
    is_reduced = 0 <= x < ORDER and 0 <= y < ORDER
    return is_reduced and (A * x * x + y * y - D * (x * y) ** 2) % ORDER == 1


def _secret_scalar(secret: bytes) -> bytes:
    scalar = bytearray(SCALAR_BYTES)
    kernel.call("jubjub_reduce", scalar, sha512(secret).digest())
    return bytes(scalar)


def _sum(scalars: bytes, *points: Point) -> Point:
    """The sum of one or two points, each times its packed scalar."""
    words, total = b"".join(to_word(x) + to_word(y) for x, y in points), bytearray(2 * SCALAR_BYTES)
    kernel.call("jubjub_sum", total, words, scalars, len(points))
    x, y = divmod(from_word(bytes(total)), 1 << 8 * SCALAR_BYTES)
    return x % ORDER, y % ORDER
