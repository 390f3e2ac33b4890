"""Concurrent calls to a child process. Its answers are bytes of limited length."""

import os
import sys
import threading
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from itertools import count
from typing import Final

import msgspec
import trio

from outcry.primitives import codec
from outcry.primitives.runtime.children import module_command, started_child
from outcry.primitives.runtime.worker import LENGTH, framed, read_frame

ANSWER_BYTES_MAX: Final = 1 << 20  # longer: the child is replaced


class WorkerFailed(Exception):
    """Raised when a worker has ended, or has given a wrong answer."""


FAILURES: Final = (
    WorkerFailed, OSError, trio.BrokenResourceError, trio.TooSlowError, codec.Malformed,
)  # fmt: skip


class Child:
    """The parent's side of a process that runs `serve`."""

    def __init__(self, pipes: trio.abc.Stream, answer_bytes_max: int) -> None:
        self._pipes, self._numbers, self._bytes_max = pipes, count(), answer_bytes_max
        self._outbox, self._unsent = trio.open_memory_channel[bytes](0)
        self._callers: dict[int, trio.MemorySendChannel[bytes]] = {}

    async def call(self, *arguments: object) -> bytes:
        """What the child's handler returns. To cancel a call disturbs no other."""
        number = next(self._numbers)
        self._callers[number], answers = trio.open_memory_channel[bytes](1)
        try:
            await self._outbox.send(framed((number, arguments)))
            return await answers.receive()
        finally:
            self._callers.pop(number, None)

    async def _write(self) -> None:
        async for frame in self._unsent:
            await self._pipes.send_all(frame)

    async def _read(self) -> None:
        while True:
            (length,) = LENGTH.unpack(await self._receive(LENGTH.size))
            body = await self._receive(length)
            number, answer = codec.decode(tuple[int, bytes], body, bytes_max=length)
            if caller := self._callers.pop(number, None):
                caller.send_nowait(answer)

    async def _receive(self, length: int) -> bytes:
        if length > self._bytes_max:
            raise WorkerFailed("its answer is too long")
        received = b""
        while len(received) < length:
            if not (data := await self._pipes.receive_some(length - len(received))):
                raise WorkerFailed("its process has ended")
            received += data
        return received


@asynccontextmanager
async def open_child(
    module: str, *arguments: str, answer_bytes_max: int = ANSWER_BYTES_MAX
) -> AsyncIterator[Child]:
    """Run a module. If it fails, the body ends with a group of `FAILURES`."""
    command = module_command(module, *arguments)
    async with started_child(command) as pipes, trio.open_nursery() as nursery:
        child = Child(pipes, answer_bytes_max)
        nursery.start_soon(child._write)
        nursery.start_soon(child._read)
        yield child
        nursery.cancel_scope.cancel()


def serve(handler: Callable[..., bytes]) -> None:
    """Answer each call in a thread. End with the parent, also in the middle of a proof."""
    answers, turn = sys.stdout.buffer, threading.Lock()
    sys.stdout = sys.stderr  # what a library prints is no answer

    def answer(number: int, arguments: list[object]) -> None:
        try:
            result = handler(*arguments)
        except Exception as error:  # noqa: BLE001  # guard: the parent logs and counts it
            result = repr(error).encode()
        with turn, suppress(BrokenPipeError):
            answers.write(framed((number, result)))
            answers.flush()

    while frame := read_frame(sys.stdin.buffer):
        threading.Thread(target=answer, args=msgspec.msgpack.decode(frame), daemon=True).start()
    os._exit(0)
