"""The formulas of `primitives.notes.formulas` as circuit constraints."""

from collections.abc import Sequence

from outcry.privacy.circuit import Value
from outcry.privacy.circuit.gadgets import poseidon


def owner_of(spending: Value, reading: Value) -> Value:
    """From the secret that spends: a viewing key, which has only its hash, proves nothing."""
    return poseidon(poseidon(spending, 0), reading)


def address_of(owner: Value, randomness: Value) -> Value:
    return poseidon(owner, randomness)


def blank_of(origin: Value, address: Value) -> Value:
    return poseidon(origin, address)


def note_of(token: Value, units: Value, blank: Value) -> Value:
    return poseidon(token, units, blank)


def position_of(
    collateral: Sequence[Value], debt: Value | int, secret: Value, since: Value
) -> Value:
    first, *others = collateral
    return poseidon(first, *others, debt, secret, since)


def nullifier_of(secret: Value, leaf: Value, place: Value) -> Value:
    return poseidon(secret, leaf, place)
