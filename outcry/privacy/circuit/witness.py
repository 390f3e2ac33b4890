"""Computes a witness: all wires from a claim and secrets, in one pass of the kernel."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from msgspec.structs import astuple

from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import ORDER, SCALAR_BYTES, pack_scalars
from outcry.privacy.circuit.compiled import Compiled


class Solution(NamedTuple):
    """A witness: the wires, 32 little-endian bytes each, and the names of the guards they break."""

    wires: bytes
    broken: list[str]


def solve(compiled: Compiled, claim: Sequence[int], secrets: Mapping[str, int]) -> Solution:
    """Secrets are taken modulo the order, so they may be below 0.

    Errors: ValueError if the claim is not one scalar for each input, or a secret is missing or
    unknown; `KernelMissing`.
    """
    wires, broken = _given(compiled, claim, secrets), bytearray(compiled.rows)
    kernel.call(
        "circuit_solve",
        *(wires, compiled.wires, broken, compiled.rows, compiled.steps, compiled.targets),
        *(compiled.coefficients, len(compiled.coefficients) // SCALAR_BYTES),
        *astuple(compiled.a),
        *astuple(compiled.b),
        *astuple(compiled.c),
    )
    names = [guard.name for guard in compiled.guards if 1 in broken[guard.start : guard.stop]]
    return Solution(bytes(wires), names)


def _given(compiled: Compiled, claim: Sequence[int], secrets: Mapping[str, int]) -> bytearray:
    if len(claim) != compiled.inputs or not all(0 <= each < ORDER for each in claim):
        raise ValueError(f"the claim must be {compiled.inputs} scalars")
    if differing := secrets.keys() ^ compiled.secrets.keys():
        raise ValueError(f"the secret {min(differing)!r} is missing or unknown")
    wires = bytearray(pack_scalars([1, *claim]).ljust(compiled.wires * SCALAR_BYTES, b"\0"))
    for name, wire in compiled.secrets.items():
        start = wire * SCALAR_BYTES
        wires[start : start + SCALAR_BYTES] = pack_scalars([secrets[name] % ORDER])
    return wires
