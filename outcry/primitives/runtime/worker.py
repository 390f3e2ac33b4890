"""The main function of a process in a `node.worker_pool`, on top of `primitives.runtime.calls`.

    if __name__ == "__main__":
        work(prepare)

The first call has the setup, and returns no findings. Each later call has a list of items, and
returns their `Findings` in msgpack.
"""

from collections.abc import Callable
from typing import Any, TypeAlias

import msgspec

from outcry.primitives.runtime.calls import WorkerFailed, serve

Findings: TypeAlias = list[bytes | None]
"""The finding on each item; None leaves it to the parent."""

Handler: TypeAlias = Callable[[bytes], bytes | None]
Prepare: TypeAlias = Callable[[bytes], Handler | None]
"""Makes the handler from the msgpack of the setup; None if the parent is of another release."""


def work(prepare: Prepare) -> None:
    """Answer the parent's calls, one after the other, until the parent ends."""
    handler: Handler | None = None

    def answer(argument: Any) -> bytes:
        nonlocal handler
        if handler is not None:
            return msgspec.msgpack.encode([handler(item) for item in argument])
        if (handler := prepare(argument)) is None:
            raise WorkerFailed("another release is installed; restart the node")
        return msgspec.msgpack.encode([])

    serve(answer, in_threads=False)
