"""Compares the batching library with the Python that it replaces, on right and damaged input.

python -m tests.primitives.batching.fuzzing SEED ROUNDS [LIBRARY]
"""

import sys
from pathlib import Path
from random import Random
from types import SimpleNamespace
from unittest.mock import patch

from msgspec.structs import replace

from outcry.primitives import batching, ed25519
from outcry.primitives.bn254 import building
from outcry.primitives.sealing import batches, open_many, open_sealed, shamir, verify_openings
from outcry.primitives.sealing import sealed as sealing
from outcry.primitives.sealing.shamir import PRIME
from tests.primitives.sealing.world import make_group

ORDER = 2**252 + 27742317777372353535851937790883648493  # of the group of Ed25519
ODD_POINTS = [
    (value + sign).to_bytes(32, "little")
    for value in (0, 1, 2**255 - 20, 2**255 - 19, 2**255 - 18)
    for sign in (0, 2**255)
]
EDGES = (0, 1, 158, 159, 2**64 - 1, 2**64, 2**127, PRIME - 1, PRIME, PRIME + 1, 2**128 - 1)


def numbers(dice, count):
    drawn = [dice.choice([*EDGES, *map(dice.getrandbits, [128] * 4)]) for _ in range(count)]
    return b"".join(value.to_bytes(16, "big") for value in drawn)


def flipped(dice, data):
    return (int.from_bytes(data) ^ 1 << dice.randrange(8 * len(data))).to_bytes(len(data))


def enough(dice, dealt, allocation):
    """Shares that reach the threshold, in any order, and at times more."""
    shares = {}
    for place in dice.sample(allocation.holders, len(allocation.holders)):
        if sum(map(len, shares.values())) < 16 * allocation.threshold or dice.random() < 0.2:
            shares[place] = dealt[place]
    return shares


def signatures(dice):
    key = ed25519.SigningKey(dice.randbytes(32))
    digests = [dice.randbytes(32) for _ in range(dice.randrange(4))]
    assert key.sign_many(digests) == list(map(key.sign, digests))
    signed = []
    for digest in digests:
        right, odd = key.sign(digest), dice.choice(ODD_POINTS)
        unreduced = (int.from_bytes(right[32:], "little") + ORDER).to_bytes(32, "little")
        signed += [
            (key.public, digest, right),
            (flipped(dice, key.public), digest, right),
            (key.public, flipped(dice, digest), right),
            (key.public, digest, flipped(dice, right)),
            (key.public, digest, right[:32] + unreduced),
            (odd, digest, odd + bytes(32)),
        ]
    if dice.random() < 0.2:
        signed.append(tuple(dice.randbytes(dice.choice([0, 31, 32, 64])) for _ in range(3)))
    dice.shuffle(signed)
    assert ed25519.verify_many(signed) == [ed25519.verify(*item) for item in signed]


def agreements(dice):
    private = dice.randbytes(32)
    keys = dice.choices([dice.randbytes(32), dice.choice(ODD_POINTS)], k=dice.randrange(4))
    assert sealing.agree_many(private, keys) == [sealing.agree(private, key) for key in keys]


def arithmetic(dice, allocation):
    """Shares and coefficients at the edges of words and of the field, which no hash would give."""
    dealt = [numbers(dice, held) for held in allocation.shares]
    shares = [enough(dice, dealt, allocation) for _ in range(3)]
    expected = [shamir.combine(held, allocation) for held in shares]
    assert batches._combine(shares, allocation) == expected
    key, context = numbers(dice, 1), dice.randbytes(32)
    coefficients = numbers(dice, 2 * allocation.threshold - 2)
    stream = SimpleNamespace(digest=lambda _: coefficients)
    with patch.object(shamir, "shake_256", lambda _: stream):
        expected = sealing.commit(enumerate(shamir.deal(key, context, allocation)), context)
        assert batches._commit([SimpleNamespace(context=context)], [key], allocation) == [expected]


def envelope(dice, group):
    """A seal without boxes, which may be wrong in its key, padding, cipher or shares."""
    key, context, allocation = numbers(dice, 1), dice.randbytes(32), group.allocation
    damage = dice.choice(["", "", "padding", "cipher", "shares"])
    padded = sealing._pad(dice.randbytes(dice.choice([0, 40, 254, 255, 1_022, 1_023, 4_094])))
    if damage == "padding":
        padded = dice.choice([flipped(dice, padded), flipped(dice, padded[:2]) + padded[2:]])
    dealt = list(shamir.deal(key, context, allocation))
    if damage == "shares":
        place = dice.choice(allocation.holders)
        dealt[place] = flipped(dice, dealt[place])
    cipher = sealing.crypto_aead_xchacha20poly1305_ietf_encrypt(
        padded, context, bytes(24), sealing.cipher_key(key, context)
    )
    sealed = sealing.Sealed(bytes(32), sealing.commit(enumerate(dealt), context), b"", cipher)
    if damage == "cipher":
        sealed = replace(sealed, cipher=flipped(dice, cipher))
    shares = enough(dice, dealt, allocation)
    return SimpleNamespace(sealed=sealed, context=context, key=key, shares=shares)


def openings(dice, group):
    items = [envelope(dice, group) for _ in range(dice.randrange(8))]
    expected = [open_sealed(item.sealed, item.context, group, item.shares) for item in items]
    with patch.object(batches, "open_sealed", wraps=open_sealed) as singly:
        assert open_many(items, group, [item.shares for item in items]) == expected
    if len(items) > 1 and batching.library() is not None:
        assert singly.call_count <= sum(opening.plain is None for opening in expected)
    proofs = [
        dice.choice([opening.proof, item.key, item.key, flipped(dice, opening.proof), b""])
        for item, opening in zip(items, expected, strict=True)
    ]
    assert verify_openings(items, group, proofs) == [
        batches._verified(item, group, proof) for item, proof in zip(items, proofs, strict=True)
    ]


def fuzz(seed, rounds):
    dice = Random(seed)
    for _ in range(rounds):
        others = dice.choices([0, 1, 5, 9, 10, 10, 10], k=dice.choice([0, 1, 3, 4, 6, 15, 31]))
        group = make_group([*others, 10])
        signatures(dice)
        agreements(dice)
        openings(dice, group)
        if batching.library() is not None:
            arithmetic(dice, group.allocation)


if __name__ == "__main__":
    seed, rounds, *library = sys.argv[1:]
    if library:
        building.build = lambda _flavour: Path(*library)
    assert batching.library() is not None
    fuzz(int(seed), int(rounds))
