"""Finding one's notes among 100,000: `python -m benchmarks.notes [ROWS.json]`.

A new wallet reads a whole log on one core: it decodes and hashes each entry, tries its box, and
hashes the note tree. A payment makes two notes, a shielding one; one entry in a hundred is the
wallet's. The reference only tries as many of libsodium's sealed boxes.
"""

import time
from collections.abc import Callable
from contextlib import suppress
from random import Random
from statistics import median

from nacl.exceptions import CryptoError
from nacl.public import PrivateKey, SealedBox

from benchmarks.rows import Row, report
from outcry.features.notes.lib import boxes
from outcry.features.notes.lib.drafts import shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.records import GIVEN_UP
from outcry.features.notes.lib.wallet import Wallet
from outcry.primitives import codec
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.notes import entries
from outcry.primitives.notes.formulas import NO_ORIGIN, address_of, blank_of, note_of

NOTES = 100_000
OWN_EVERY = 100
RUNS = 3
PEER = "libsodium, sealed boxes"

_OWNER, _PAYER = (SpendingKey.of(letter * 32).viewing for letter in (b"o", b"p"))
_MS = 1e3


def measure(notes: int = NOTES) -> list[Row]:
    """Processor time for a log of payments, for one of shieldings, and for a saved wallet."""
    random, rows = Random(1), []
    for kind, make, count in (
        ("payments", _payment, notes // 2),
        ("shieldings", _shielding, notes),
    ):
        wires = [codec.encode(make(random, number)) for number in range(count)]
        ours, peers = [], []
        for _ in range(RUNS):
            wallet = Wallet(_OWNER)
            ours.append(_seconds(wallet.read, wires))
            peers.append(_seconds(_try_sealed, [wire[-entries.BOX_BYTES :] for wire in wires]))
        assert len(wallet.notes()) == len(range(0, count, OWN_EVERY))
        name, own, peer = f"{notes:,} notes of {kind}, found", median(ours), median(peers)
        rows.append(Row(name, own, PEER, peer, own / peer, "s", ours))
    saved = wallet.to_bytes()
    loads = [_seconds(Wallet.from_bytes, _OWNER, saved) * _MS for _ in range(RUNS)]
    return [*rows, Row("that wallet, loaded again", median(loads), "", None, None, "ms", loads)]


def _payment(random: Random, number: int) -> entries.PoolEntry:
    box, leaf = random.randbytes(entries.BOX_BYTES), _word(random)
    if number % OWN_EVERY == 0:
        stub = boxes.Stub(random.randbytes(boxes.SEED_BYTES), _OWNER.address, 0, GIVEN_UP)
        box, randomness = boxes.seal_spending(_PAYER, stub, 5, "")
        leaf = to_word(note_of(0, 5, blank_of(NO_ORIGIN, address_of(_OWNER.owner, randomness))))
    nullifiers = _word(random), _word(random), _word(random)
    leaves = leaf, _word(random), _word(random)
    return entries.Spending(
        0, 0, 1, 1, entries.NO_RECIPIENT, nullifiers, leaves, _word(random), _word(random), box
    )


def _shielding(random: Random, number: int) -> entries.PoolEntry:
    address, box = _word(random), random.randbytes(entries.SHIELD_BOX_BYTES)
    if number % OWN_EVERY == 0:
        own = shield(_OWNER, 0, 5, entropy=random.randbytes)
        address, box = own.address, own.box
    return entries.Shielding(0, random.randbytes(20), 0, 5, address, box)


def _word(random: Random) -> bytes:
    return to_word(random.randrange(ORDER))


def _try_sealed(sealed: list[bytes]) -> None:
    opener = SealedBox(PrivateKey(b"o" * 32))
    for box in sealed:
        with suppress(CryptoError):
            opener.decrypt(box)


def _seconds(work: Callable[..., object], *arguments: object) -> float:
    begun = time.process_time()
    work(*arguments)
    return time.process_time() - begun


if __name__ == "__main__":
    report(measure(), title="Private notes")
