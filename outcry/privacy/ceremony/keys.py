"""The points of the second round: a proving key for each statement, with its own secret delta.

    keys = derive(circuits, powers, meter)           # delta is 1; so is gamma, and stays so
    keys = times(keys, deltas, meter)
    check(key, circuit, powers, mark, multiplier)

Deriving takes a product of a point for each entry of the rows. Checking does not repeat that: it
gives the wires random values, and compares the key's sums with what the powers give for them.
"""

from collections import defaultdict
from collections.abc import Sequence
from itertools import islice
from typing import Final, NamedTuple

from msgspec.structs import replace

from outcry.primitives.bn254.curve import G1, G2, Group
from outcry.primitives.bn254.domain import Domain
from outcry.primitives.bn254.field import ORDER, pack_scalars, unpack_scalars
from outcry.privacy.ceremony.arithmetic import (
    Meter,
    Multiplier,
    butterflies,
    cut,
    is_multiple,
    is_same_secret,
    lagrange_steps,
    multiplying,
    random_weights,
)
from outcry.privacy.ceremony.powers import Powers
from outcry.privacy.circuit import Compiled, Matrix
from outcry.privacy.circuit.compiled import unpack_indices
from outcry.privacy.groth16.proving_key import ProvingKey

BATCH_ENTRIES_MAX: Final = 1 << 16  # of a matrix are in memory as points at once

_PUBLIC_AT: Final = G1.point_bytes + 3 * G2.point_bytes  # in a verifying key


class _Rows(NamedTuple):
    """The series of `Powers`, with a row's Lagrange polynomial in place of each power of tau."""

    tau: bytes
    alpha: bytes
    beta: bytes
    tau_in_g2: bytes


def derive(circuits: Sequence[Compiled], powers: Powers, meter: Meter) -> tuple[ProvingKey, ...]:
    """The keys with which the second round begins. Anybody can forge with them."""
    domains = {Domain.covering(circuit.rows) for circuit in circuits}
    steps = len(_Rows._fields) * sum(map(lagrange_steps, domains)) + sum(
        len(unpack_indices(matrix.wires))
        for circuit in circuits
        for matrix in (circuit.a, circuit.b, circuit.a, circuit.b, circuit.c)
    )
    with multiplying(meter, "deriving the keys", steps) as multiplier:
        rows = {
            domain: _Rows(
                multiplier.lagrange(G1, powers.tau, domain),
                multiplier.lagrange(G1, powers.alpha, domain),
                multiplier.lagrange(G1, powers.beta, domain),
                multiplier.lagrange(G2, powers.tau_in_g2, domain),
            )
            for domain in domains
        }
        return tuple(
            _derived(circuit, powers, rows[Domain.covering(circuit.rows)], multiplier)
            for circuit in circuits
        )


def times(
    keys: Sequence[ProvingKey], deltas: Sequence[int], meter: Meter
) -> tuple[ProvingKey, ...]:
    """The keys whose deltas are these times the present ones."""
    steps = sum(G1.count(key.private) + G1.count(key.quotient) for key in keys)
    with multiplying(meter, "adding your secrets", steps) as multiplier:
        return tuple(
            replace(
                key,
                verifying=_with_delta(key.verifying, G2.multiply(key.anchors.delta, delta)),
                private=multiplier.all(G1, key.private, pow(delta, -1, ORDER)),
                quotient=multiplier.all(G1, key.quotient, pow(delta, -1, ORDER)),
            )
            for key, delta in zip(keys, deltas, strict=True)
        )


def check(
    key: ProvingKey, circuit: Compiled, powers: Powers, mark: bytes, multiplier: Multiplier
) -> None:
    """Refuse any key but the one of these right `powers` whose delta has this `mark` in G1.

    Errors: ValueError, which says why.
    """
    if key.rows != circuit.encode():
        raise ValueError("it has other rows")
    key.circuit()  # counts the points
    delta, public = key.anchors.delta, key.verifying[_PUBLIC_AT:]
    if key.verifying != _verifying(powers, delta, public) or G1.count(public) != 1 + circuit.inputs:
        raise ValueError("its verifying key does not fit the first round, or the claim")
    multiplier.check_g2(delta + key.b)
    if not is_same_secret(mark, delta):
        raise ValueError("its delta does not match the contributions")
    _check_wires(key, circuit, powers, multiplier)
    _check_quotient(key, Domain.covering(circuit.rows), powers, multiplier)


def checking_steps(circuit: Compiled) -> int:
    """The points that `check` counts: for G2, for the wires, and for the quotient."""
    wires, size = circuit.wires, Domain.covering(circuit.rows).size
    return (wires + 1) + (3 * wires + 5 * size) + (3 * size - 2)


def _derived(circuit: Compiled, powers: Powers, rows: _Rows, multiplier: Multiplier) -> ProvingKey:
    def by_wire(group: Group, *parts: tuple[Matrix, bytes]) -> bytes:
        """For each wire, the sum of its factors in each matrix times the points of their rows."""
        sums = [group.infinity] * circuit.wires
        for matrix, of_rows in parts:
            terms = circuit.terms(matrix)
            while batch := list(islice(terms, BATCH_ENTRIES_MAX)):
                points = b"".join([cut(group, of_rows, row, row + 1) for row, _, _ in batch])
                products = multiplier.each(group, points, [factor for _, _, factor in batch])
                added = defaultdict(list)
                for place, (_, wire, _) in enumerate(batch):
                    added[wire].append(cut(group, products, place, place + 1))
                for wire, own in added.items():
                    sums[wire] = group.add(sums[wire], b"".join(own))
        return b"".join(sums)

    joined = by_wire(G1, (circuit.a, rows.beta), (circuit.b, rows.alpha), (circuit.c, rows.tau))
    size, public = G1.count(rows.tau), cut(G1, joined, 0, 1 + circuit.inputs)
    higher, lower = cut(G1, powers.tau, size, 2 * size - 1), cut(G1, powers.tau, 0, size - 1)
    return ProvingKey(
        rows=circuit.encode(),
        verifying=_verifying(powers, G2.generator, public),
        a=by_wire(G1, (circuit.a, rows.tau)),
        b=by_wire(G2, (circuit.b, rows.tau_in_g2)),
        private=joined[len(public) :],
        quotient=butterflies(G1, higher, lower).differences,
    )


def _verifying(powers: Powers, delta: bytes, public: bytes) -> bytes:
    return cut(G1, powers.alpha, 0, 1) + powers.beta_in_g2 + G2.generator + delta + public


def _with_delta(verifying: bytes, delta: bytes) -> bytes:
    return verifying[: _PUBLIC_AT - len(delta)] + delta + verifying[_PUBLIC_AT:]


def _check_wires(
    key: ProvingKey, circuit: Compiled, powers: Powers, multiplier: Multiplier
) -> None:
    wires = random_weights(circuit.wires)
    a, b, c = (_polynomial(circuit, matrix, wires) for matrix in (circuit.a, circuit.b, circuit.c))
    if multiplier.sum(G1, key.a, wires) != multiplier.sum(G1, powers.tau, a):
        raise ValueError("its points for A are wrong")
    if multiplier.sum(G2, key.b, wires) != multiplier.sum(G2, powers.tau_in_g2, b):
        raise ValueError("its points for B are wrong")
    joined = G1.add(
        multiplier.sum(G1, powers.beta, a),
        multiplier.sum(G1, powers.alpha, b),
        multiplier.sum(G1, powers.tau, c),
    )
    public = multiplier.sum(G1, key.verifying[_PUBLIC_AT:], wires[: 1 + circuit.inputs])
    private = multiplier.sum(G1, key.private, wires[1 + circuit.inputs :])
    if not is_multiple(G1.add(joined, G1.negate(public)), private, key.anchors.delta):
        raise ValueError("its points for the claim or for the other wires are wrong")


def _check_quotient(
    key: ProvingKey, domain: Domain, powers: Powers, multiplier: Multiplier
) -> None:
    weights = random_weights(domain.size - 1)
    times_vanishing = [*(-weight for weight in weights), 0, *weights]  # times X^size - 1
    divided = multiplier.sum(G1, key.quotient, weights)
    whole = multiplier.sum(G1, powers.tau, times_vanishing)
    if not is_multiple(whole, divided, key.anchors.delta):
        raise ValueError("its points for the quotient are wrong")


def _polynomial(circuit: Compiled, matrix: Matrix, wires: Sequence[int]) -> list[int]:
    """The coefficients of the one whose values are the rows' sums of these wires."""
    values = [0] * circuit.rows
    for row, wire, factor in circuit.terms(matrix):
        values[row] += factor * wires[wire]
    packed = pack_scalars(value % ORDER for value in values)
    return unpack_scalars(Domain.covering(circuit.rows).interpolate(packed))
