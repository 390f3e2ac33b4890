"""Stored rows never lead the kernel outside of its arrays."""

import random
from contextlib import suppress

import pytest
from msgspec.structs import replace

from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, pack_scalars
from outcry.privacy.circuit import Circuit, Compiled
from outcry.privacy.circuit.compiled import pack_indices, unpack_indices
from outcry.privacy.circuit.witness import solve


def small(name="x", factor=3):
    circuit = Circuit(1)
    x = circuit.secret(name)
    circuit.nonzero(f"{name} is not 0", x)
    circuit.fits(f"{name} is small", factor * x * x - circuit.inputs[0], 4)
    return circuit.compile()


SMALL = small()


def with_index(packed, place, index):
    indices = unpack_indices(packed)
    indices[place] = index
    return pack_indices(indices)


def test_rows_are_the_same_after_storage():
    assert Compiled.decode(SMALL.encode()) == SMALL


def test_the_digest_names_the_rows_and_not_their_names():
    assert small(name="y").digest() == SMALL.digest() != small(factor=5).digest()


DAMAGE = {
    "more inputs than wires": {"inputs": SMALL.wires},
    "a wire too few": {"wires": SMALL.wires - 1},
    "a secret that is no wire": {"secrets": {"x": SMALL.wires}},
    "no coefficients": {"coefficients": b""},
    "half a coefficient": {"coefficients": SMALL.coefficients + b"\0"},
    "a coefficient that is no scalar": {"coefficients": SMALL.coefficients + pack_scalars([ORDER])},
    "a coefficient too few": {"coefficients": SMALL.coefficients[:-32]},
    "a row more": {"steps": SMALL.steps + b"\0"},
    "an unknown step": {"steps": b"\x09" + SMALL.steps[1:]},
    "a target too few": {"targets": SMALL.targets[:-4]},
    "a target that is no wire": {"targets": with_index(SMALL.targets, 0, SMALL.wires)},
    "bits beyond the wires": {"targets": with_index(SMALL.targets, 2, SMALL.wires - 3)},
    "starts out of order": {"a": replace(SMALL.a, starts=with_index(SMALL.a.starts, 1, 9))},
    "a start beyond the end": {"b": replace(SMALL.b, starts=with_index(SMALL.b.starts, -1, 99))},
    "an entry of no wire": {"c": replace(SMALL.c, wires=with_index(SMALL.c.wires, 0, SMALL.wires))},
}


@pytest.mark.parametrize("damage", DAMAGE)
def test_damaged_rows_are_refused(damage):
    fields = {name: getattr(SMALL, name) for name in SMALL.__struct_fields__} | DAMAGE[damage]
    with pytest.raises(ValueError, match="not compiled rows"):
        Compiled.decode(codec.encode([*fields.values()]))


def test_rows_with_any_byte_changed_are_refused_or_solved():
    draw, stored = random.Random(1), SMALL.encode()
    for place in range(len(stored)):
        changed = bytearray(stored)
        changed[place] ^= 1 << draw.randrange(8)
        with suppress(ValueError):
            compiled = Compiled.decode(bytes(changed))
            assert len(solve(compiled, [1], {"x": 2}).wires) == 32 * compiled.wires
