"""The check of Groth16 proofs over BN254. The prover is in `privacy.groth16`.

    check_key(key, inputs=3)
    verify(key, proof, [root, blank, context])
    compress(expand(proof)) == proof

A key is its points as the EVM reads them: alpha in G1; beta, gamma and delta in G2; one in G1 for
the constant, and one for each input. A proof is A in G1, B in G2 and C in G1, each as its x, whose
highest bit says whether y is odd. No other bytes mean the same points. But anybody can turn a proof
into another one for the same inputs: never know a payment by its proof.

Everything here needs the kernel, and raises `KernelMissing` without it.
"""

from collections.abc import Sequence
from functools import lru_cache
from typing import Final

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, to_word
from outcry.primitives.bn254.pairing import G1_BYTES, G2_BYTES

EXPANDED_BYTES: Final = G1_BYTES + G2_BYTES + G1_BYTES
COMPRESSED_BYTES: Final = EXPANDED_BYTES // 2
INPUTS_MAX: Final = 1_024  # a key for more is refused
PREPARED_KEYS_MAX: Final = 16  # the one that was not used for longest is prepared again

_CONSTANT_AT: Final = G1_BYTES + 3 * G2_BYTES
_ODD: Final = 0x80


def verify(key: bytes, proof: bytes, inputs: Sequence[int]) -> bool:
    """Whether the proof holds for these inputs. Other threads go on meanwhile.

    It does not if an input is no scalar, or if `check_key` refuses the key.
    """
    if len(proof) != COMPRESSED_BYTES or not all(0 <= number < ORDER for number in inputs):
        return False
    try:
        prepared = _prepared(key, len(inputs))
    except ValueError:
        return False
    return bool(kernel.call("verifier_check", prepared, proof, b"".join(map(to_word, inputs))))


def check_key(key: bytes, inputs: int) -> None:
    """Refuse a key that is malformed, or that shows by itself how to forge.

    Errors: ValueError, which says why.
    """
    _prepared(key, inputs)


def expand(proof: bytes) -> bytes:
    """The 256 bytes of a proof that the EVM reads. Errors: ValueError if it has no such points."""
    points = bytearray(EXPANDED_BYTES)
    if len(proof) != COMPRESSED_BYTES or not kernel.call("verifier_expand", points, proof):
        raise ValueError("these bytes are not the three points of a proof")
    return bytes(points)


def compress(points: bytes) -> bytes:
    """The reverse. Errors: ValueError unless all three are finite points of their groups."""
    if len(points) != EXPANDED_BYTES:
        raise ValueError(f"the points of a proof have {EXPANDED_BYTES} bytes, not {len(points)}")
    a, b, c = points[:G1_BYTES], points[G1_BYTES:-G1_BYTES], points[-G1_BYTES:]
    proof = _compressed(a) + _compressed(b) + _compressed(c)
    if expand(proof) != points:
        raise ValueError("these bytes are not the three points of a proof")
    return proof


def _compressed(point: bytes) -> bytes:
    x, y = point[: len(point) // 2], point[len(point) // 2 :]
    deciding = y[:SCALAR_BYTES] if any(y[:SCALAR_BYTES]) else y  # see c/compressed.h
    return bytes([x[0] | _ODD * (deciding[-1] & 1)]) + x[1:]


@lru_cache(PREPARED_KEYS_MAX)
def _prepared(key: bytes, inputs: int) -> bytes:
    if not 0 <= inputs <= INPUTS_MAX or len(key) != _CONSTANT_AT + (1 + inputs) * G1_BYTES:
        raise ValueError(f"{len(key)} bytes are not a verifying key for {inputs} inputs")
    prepared = bytearray(kernel.call("verifier_key_bytes", inputs))
    if not kernel.call("verifier_prepare", prepared, key, inputs):
        raise ValueError("a point of the verifying key is infinity, or not in its group")
    beta, gamma, delta = (
        key[at : at + G2_BYTES // 2] for at in range(G1_BYTES, _CONSTANT_AT, G2_BYTES)
    )
    if len({beta, gamma, delta}) < 3:  # by their x, so opposite points count as equal
        raise ValueError("two of the key's beta, gamma and delta are alike, so anybody can forge")
    return bytes(prepared)
