"""The requests that a worker answers, in JSON. Any other answer than those below is an error."""

from typing import Final

from outcry.features.states.types.blocks import PieceClaim, PieceSecrets
from outcry.features.states.types.keys import StatementKey
from outcry.primitives.codec import Record

DONE: Final = b"done"
MISSING: Final = b"its cache lacks the key"


class LoadKey(Record, tag="outcry/states/load/1"):
    """Load a key from the cache, or from its parts: `DONE` or `MISSING`."""

    key: StatementKey


class TakeKeyPart(Record, tag="outcry/states/part/1"):
    """Hold a part of a key's file until `LoadKey`: `DONE`."""

    key: StatementKey
    start: int
    content: bytes


class ProvePiece(Record, tag="outcry/states/prove/1"):
    """Prove a piece with a loaded key: the proof's 128 bytes."""

    key: StatementKey
    claim: PieceClaim
    piece: PieceSecrets


WorkerRequest = LoadKey | TakeKeyPart | ProvePiece
