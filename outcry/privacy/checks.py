"""The check of a proof as a question in bytes, which any process answers alike.

    question = question_of(key, proof, inputs)
    is_right = answer(question) == RIGHT

`python -m outcry.privacy.checks` is a worker that answers them for a node
(`primitives.runtime.worker`).
"""

from collections.abc import Sequence
from typing import Final

import msgspec

from outcry.primitives import groth16
from outcry.primitives.bn254 import kernel
from outcry.primitives.bn254.field import from_word, to_word
from outcry.primitives.runtime.worker import Handler, work

SETUP: Final = "outcry/checks/1"
RIGHT: Final = b"\1"
WRONG: Final = b"\0"

_Question = tuple[bytes, bytes, list[bytes]]


def question_of(key: bytes, proof: bytes, inputs: Sequence[int]) -> bytes:
    """Whether `proof` shows the `inputs`, each below 2^256, under a verifying `key`."""
    return msgspec.msgpack.encode((key, proof, [to_word(number) for number in inputs]))


def answer(question: bytes) -> bytes:
    """`RIGHT` or `WRONG`; takes milliseconds, in which other threads run."""
    key, proof, words = msgspec.msgpack.decode(question, type=_Question)
    return RIGHT if groth16.verify(key, proof, [from_word(word) for word in words]) else WRONG


def _prepare(setup: bytes) -> Handler | None:
    if msgspec.msgpack.decode(setup) != SETUP:  # another release was installed while the node runs
        return None
    kernel.library()
    return answer


if __name__ == "__main__":
    work(_prepare)
