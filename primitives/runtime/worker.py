"""The side of a worker process: it computes what its parent asks, and keeps nothing.

    if __name__ == "__main__":
        work(prepare)

They talk over standard input and output, in messages of a length and msgpack: first a setup, which
is answered with empty `Findings`, then a list of items and its `Findings` in turns. The process
ends when its input does, so it never outlives its parent. `node.worker_pool` is the other side.
"""

import struct
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import BinaryIO, Final, TypeAlias

import msgspec

LENGTH: Final = struct.Struct(">I")

Findings: TypeAlias = list[bytes | None]
"""The finding on each item; None leaves it to the parent."""

Handler: TypeAlias = Callable[[bytes], bytes | None]
Prepare: TypeAlias = Callable[[bytes], Handler | None]
"""Gives what looks at items, from the msgpack of the setup; None if this program cannot serve."""


def framed(message: object) -> bytes:
    """A message as it is written."""
    body = msgspec.msgpack.encode(message)
    return LENGTH.pack(len(body)) + body


def work(prepare: Prepare) -> None:
    """Answer the parent until it has no more questions."""
    with suppress(BrokenPipeError), open(sys.stdout.fileno(), "wb") as answers:
        _serve(sys.stdin.buffer, answers, prepare)


def _serve(questions: BinaryIO, answers: BinaryIO, prepare: Prepare) -> None:
    setup = read_frame(questions)
    handler = None if setup is None else prepare(setup)
    if handler is None:
        return
    found: Findings = []
    while True:
        answers.write(framed(found))
        answers.flush()
        question = read_frame(questions)
        if question is None:
            return
        found = [handler(item) for item in msgspec.msgpack.decode(question, type=list[bytes])]


def read_frame(questions: BinaryIO) -> bytes | None:
    """The next message; None if the parent has ended, also in the middle of one."""
    head = questions.read(LENGTH.size)
    if len(head) < LENGTH.size:
        return None
    (length,) = LENGTH.unpack(head)
    body = questions.read(length)
    return body if len(body) == length else None
