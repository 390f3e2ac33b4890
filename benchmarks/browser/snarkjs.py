"""snarkjs, and the development key in its format. It is under the GPL, and so no dependency."""

import subprocess
import sys
from pathlib import Path
from struct import pack

from benchmarks.support.provers import circom_file
from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, PRIME, from_word, pack_scalars, unpack_scalars
from outcry.privacy.groth16.proving_key import ProvingKey
from outcry.privacy.groth16.setup import Trapdoor
from tests.page.proving.harness import SCRIPT

VERSION = "0.7.6"
FOLDER = SCRIPT.parents[1] / ".extras" / f"snarkjs-{VERSION}"


def bundle() -> Path:
    """Its script for browsers, fetched from npm at the first call."""
    path = FOLDER / "package" / "build" / "snarkjs.min.js"
    if not path.exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        fetch = "npm", "pack", "--silent", f"--pack-destination={FOLDER}", f"snarkjs@{VERSION}"
        subprocess.run([sys.executable, SCRIPT, *fetch], check=True)
        subprocess.run(["tar", "xf", f"{FOLDER.name}.tgz"], cwd=FOLDER, check=True)
    return path


def zkey_file(key: ProvingKey, trapdoor: Trapdoor) -> bytes:
    """The key with the points that snarkjs needs besides: B in G1, and its form of the quotient."""
    compiled, (alpha, beta, delta) = key.circuit(), key.anchors
    size = Domain.covering(compiled.rows).size
    at_tau, b = _lagrange(size, trapdoor.tau), [0] * compiled.wires
    for row, wire, factor in compiled.terms(compiled.b):
        b[wire] += factor * at_tau[row]
    inverse = pow(trapdoor.delta, -1, ORDER)
    quotient = [each * inverse for each in _lagrange(2 * size, trapdoor.tau)[1::2]]
    terms = [
        pack("<III", side, row, wire) + pack_scalars([(factor << 512) % ORDER])
        for side, matrix in enumerate((compiled.a, compiled.b))
        for row, wire, factor in compiled.terms(matrix)
    ]
    header = [
        *(pack("<I", 32) + pack_scalars([prime]) for prime in (PRIME, ORDER)),
        pack("<III", compiled.wires, compiled.inputs, size),
        *(_points(G1, alpha), _multiples([trapdoor.beta]), _points(G2, beta)),
        *(_points(G2, key.verifying[192:320]), _multiples([trapdoor.delta]), _points(G2, delta)),
    ]
    return circom_file(
        b"zkey",
        1,
        *(pack("<I", 1), b"".join(header), _points(G1, key.verifying[448:])),
        pack("<I", len(terms)) + b"".join(terms),
        *(_points(G1, key.a), _multiples(b), _points(G2, key.b)),
        *(_points(G1, key.private), _multiples(quotient)),
    )


def _lagrange(size: int, tau: int) -> list[int]:
    powers = pack_scalars(pow(tau, exponent, ORDER) for exponent in range(size))
    return unpack_scalars(Domain(size).interpolate(powers))


def _multiples(scalars: list[int]) -> bytes:
    return _points(G1, G1.multiples(G1.generator, scalars))


def _points(group: Group, points: bytes) -> bytes:
    """Coordinates in Montgomery's form, the real part first."""
    words = [from_word(points[at : at + 32]) for at in range(0, len(points), 32)]
    return pack_scalars((words[at ^ (group is G2)] << 256) % PRIME for at in range(len(words)))
