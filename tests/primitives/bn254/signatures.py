"""Signatures on Baby Jubjub at the edges of what holds, for Python, circuit and TypeScript."""

from functools import cache

from outcry.primitives.bn254.babyjubjub import BASE, SUBGROUP, JubjubSignature, add, multiply
from outcry.primitives.bn254.field import ORDER
from tests.primitives.bn254.circomlib import MESSAGE, SIGNATURE

GENERATOR = (  # of the whole curve, in ERC-2494
    995203441582195749578291179787384436505546430278305826713579947235728471134,
    5472060717959818805561601436314318772137091100104008585924551046643952123905,
)


def signed(message=1, *, secret=5, nonce=7, key_torsion=0, nonce_torsion=0):
    """A message and its signature, with points of small order added to key and nonce."""
    key = add(multiply(BASE, secret), multiply(GENERATOR, SUBGROUP * key_torsion))
    r = add(multiply(BASE, nonce), multiply(GENERATOR, SUBGROUP * nonce_torsion))
    challenge = JubjubSignature(key, r, 0).challenge(message)
    return message, JubjubSignature(key, r, (nonce + 8 * challenge * secret) % SUBGROUP)


@cache
def valid():
    return {
        "circomlib's": (MESSAGE, SIGNATURE),
        "the least message": signed(0),
        "the greatest message": signed(ORDER - 1),
        "a nonce of 0": signed(nonce=0),
        **{f"key with torsion {n}": signed(key_torsion=n) for n in range(8)},
    }


@cache
def invalid():
    """Each is written in reduced numbers, and the circuit refuses it, too."""
    key, r, s = SIGNATURE
    return {
        "another message": (MESSAGE + 1, SIGNATURE),
        "another s": (MESSAGE, JubjubSignature(key, r, s + 1)),
        "key off the curve": (MESSAGE, JubjubSignature((key[0], 1), r, s)),
        "nonce off the curve": (MESSAGE, JubjubSignature(key, (r[0], 1), s)),
        "all zero": (0, JubjubSignature((0, 0), (0, 0), 0)),
        **{f"small key {n}": signed(secret=0, key_torsion=n) for n in range(8)},
        **{f"nonce with torsion {n}": signed(nonce_torsion=n) for n in range(1, 8)},
    }


def unreduced():
    """A valid signature with a multiple of its modulus added to one number."""
    cases = {}
    for place, modulus in enumerate([ORDER] * 5 + [SUBGROUP]):
        for times in (-1, 1, 64):
            numbers = [MESSAGE, *SIGNATURE.key, *SIGNATURE.r, SIGNATURE.s]
            numbers[place] += times * modulus
            message, x, y, *r, s = numbers
            cases[f"number {place}, {times} times"] = message, JubjubSignature((x, y), tuple(r), s)
    return cases
