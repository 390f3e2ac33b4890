"""Other provers of Groth16 on BN254, for the same rows and the same witness.

They get the witness ready, and do not check their proofs; Outcry's time includes both.
"""

from importlib import import_module
from pathlib import Path
from secrets import randbelow
from struct import pack
from typing import Any, Protocol

from zksnake._algebra import ec_bn254 as curve
from zksnake._algebra import polynomial_bn254 as polynomials

from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, from_word, pack_scalars
from outcry.privacy.circuit import Compiled
from outcry.privacy.groth16.proving_key import ProvingKey

ARKWORKS = "groth16py"  # under the GPL, and so no dependency

_FIELD = pack("<I", SCALAR_BYTES) + pack_scalars([ORDER])


class Peer(Protocol):
    """A prover with its key and its witness."""

    def prove(self) -> None:
        """Make a proof."""

    def check(self) -> None:
        """Verify the last one."""


class Zksnake:
    """Outcry's key and method on zksnake's primitives, which is faster than zksnake's own prover.

    The sums of the rows, which would be Python's work, are not timed either.
    """

    def __init__(self, key: ProvingKey, wires: list[int]) -> None:
        compiled = key.circuit()
        self._wires, self._public = wires, 1 + compiled.inputs
        self._domain = Domain.covering(compiled.rows)
        self._sums = [[0] * self._domain.size for _ in "ab"]
        for sums, matrix in zip(self._sums, (compiled.a, compiled.b), strict=True):
            for row, wire, factor in compiled.terms(matrix):
                sums[row] = (sums[row] + factor * wires[wire]) % ORDER
        self._a, self._b = _points(G1, key.a), _points(G2, key.b)
        self._c = _points(G1, key.private + key.quotient)
        self._alpha, *self._claimed = _points(G1, key.verifying[:64] + key.verifying[448:])
        self._beta, self._gamma, self._delta = _points(G2, key.verifying[64:448])
        self._expected = curve.pairing(self._alpha, self._beta)

    def prove(self) -> None:
        size = self._domain.size
        a, b = (polynomials.fft(polynomials.ifft(sums, size), 2 * size) for sums in self._sums)
        product = polynomials.ifft([x * y % ORDER for x, y in zip(a, b, strict=True)], 2 * size)
        first = self._alpha + curve.multiscalar_mul_g1(self._a, self._wires)
        second = self._beta + curve.multiscalar_mul_g2(self._b, self._wires)
        third = curve.multiscalar_mul_g1(self._c, self._wires[self._public :] + product[size:-1])
        s, t = 1 + randbelow(ORDER - 1), randbelow(ORDER)
        self._proof = first * pow(s, -1, ORDER), (second + self._delta * t) * s, third + first * t

    def check(self) -> None:
        a, b, c = self._proof
        claimed = curve.multiscalar_mul_g1(self._claimed, self._wires[: self._public])
        found = curve.multi_pairing([a, -claimed, -c], [b, self._gamma, self._delta])
        assert found == self._expected


def _points(group: Group, joined: bytes) -> list[Any]:
    points = []
    for start in range(0, len(joined), group.point_bytes):
        places = range(start, start + group.point_bytes, SCALAR_BYTES)
        words = [from_word(joined[at : at + SCALAR_BYTES]) for at in places]
        if not any(words):
            points.append((curve.g1() if group is G1 else curve.g2()) * 0)
        elif group is G1:
            points.append(curve.PointG1(*words))
        else:
            points.append(curve.PointG2(words[1], words[0], words[3], words[2]))
    return points


class Arkworks:
    """ark-groth16 as the package groth16py has it, which reads circom's files in this `folder`."""

    def __init__(self, compiled: Compiled, wires: list[int], folder: Path) -> None:
        self._library: Any = import_module(ARKWORKS)
        self._claim, self._witness = wires[1 : 1 + compiled.inputs], folder / "transaction.wtns"
        self._witness.write_bytes(wtns_file(wires))
        (rows := folder / "transaction.r1cs").write_bytes(_r1cs_file(compiled))
        self._key, verifying = self._library.setup(str(rows))
        self._verifier = self._library.Verifier(verifying)

    def prove(self) -> None:
        self._proof = self._library.prove_wtns(self._key, str(self._witness))

    def check(self) -> None:
        assert self._verifier.verify(self._proof, self._claim)


def wtns_file(wires: list[int]) -> bytes:
    """A witness in circom's format."""
    return circom_file(b"wtns", 2, _FIELD + pack("<I", len(wires)), pack_scalars(wires))


def _r1cs_file(compiled: Compiled) -> bytes:
    rows: list[list[list[bytes]]] = [[[], [], []] for _ in range(compiled.rows)]
    for side, matrix in enumerate((compiled.a, compiled.b, compiled.c)):
        for row, wire, factor in compiled.terms(matrix):
            rows[row][side].append(pack("<I", wire) + pack_scalars([factor]))
    sums = b"".join(pack("<I", len(terms)) + b"".join(terms) for row in rows for terms in row)
    wires = compiled.wires
    sizes = pack("<IIIIQI", wires, 0, compiled.inputs, len(compiled.secrets), wires, compiled.rows)
    return circom_file(b"r1cs", 1, _FIELD + sizes, sums, pack(f"<{wires}Q", *range(wires)))


def circom_file(kind: bytes, version: int, *sections: bytes) -> bytes:
    """A binary file of circom or snarkjs."""
    each = (pack("<IQ", number, len(body)) + body for number, body in enumerate(sections, 1))
    return kind + pack("<II", version, len(sections)) + b"".join(each)
