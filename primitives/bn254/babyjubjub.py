"""Baby Jubjub (ERC-2494), and circomlib's EdDSA with Poseidon on it."""

from hashlib import sha512
from typing import Final, NamedTuple

from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.bn254.poseidon import poseidon

Point = tuple[int, int]

A: Final = 168_700
D: Final = 168_696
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
    """A signing key from a seed of 32 bytes, and its `public` point."""

    def __init__(self, seed: bytes) -> None:
        self._seed = seed
        self._scalar = int.from_bytes(sha512(seed).digest()) % SUBGROUP
        self.public = multiply(BASE, self._scalar)

    def sign(self, message: int) -> JubjubSignature:
        """The signature of a scalar."""
        nonce = int.from_bytes(sha512(self._seed + to_word(message)).digest()) % SUBGROUP
        unsigned = JubjubSignature(self.public, multiply(BASE, nonce), 0)
        return unsigned._replace(
            s=(nonce + 8 * unsigned.challenge(message) * self._scalar) % SUBGROUP
        )


def verify(message: int, signature: JubjubSignature) -> bool:
    """Whether the signature holds, by a key on the curve that is not of small order."""
    (x, y), r, s = signature
    if not (all(0 <= one < ORDER for one in (x, y, *r)) and 0 <= s < SUBGROUP):
        return False
    if (A * x * x + y * y - 1 - D * x * x * y * y) % ORDER:
        return False
    key = multiply((-x % ORDER, y), 8)
    found = add(multiply(BASE, s), multiply(key, signature.challenge(message)))
    return key != IDENTITY and found == r


def add(one: Point, other: Point) -> Point:
    """The sum of two points of the curve."""
    (x1, y1), (x2, y2) = one, other
    bend = D * x1 * x2 * y1 * y2
    x = (x1 * y2 + y1 * x2) * pow(1 + bend, -1, ORDER)
    return x % ORDER, (y1 * y2 - A * x1 * x2) * pow(1 - bend, -1, ORDER) % ORDER


def multiply(point: Point, factor: int) -> Point:
    """A multiple of a point of the curve."""
    total = IDENTITY
    for bit in f"{factor:b}":
        total = add(total, total)
        total = add(total, point) if bit == "1" else total
    return total
