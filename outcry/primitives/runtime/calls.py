"""Concurrent calls to a child process. Its answers are bytes of limited length."""

import os
import socket
import struct
import subprocess
import sys
import threading
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from itertools import count
from typing import Any, BinaryIO, Final

import msgspec
import trio

from outcry.primitives import codec
from outcry.primitives.runtime.children import module_command, started_child, worker_environment

ANSWER_BYTES_MAX: Final = 1 << 20  # longer: the child is replaced
REASON_CHARACTERS_MAX: Final = 300  # of a failure are shown

_LENGTH: Final = struct.Struct(">I")
_CALL: Final = msgspec.msgpack.Decoder(tuple[int, list[Any]])


class WorkerFailed(Exception):
    """Raised when a worker has ended, or has given a wrong answer."""


FAILURES: Final = (
    WorkerFailed, OSError, trio.BrokenResourceError, trio.TooSlowError, codec.Malformed,
)  # fmt: skip


def reason_of(error: BaseException) -> str:
    """One of `FAILURES`, or the first in a group, as a short text."""
    if isinstance(error, BaseExceptionGroup):
        return reason_of(error.exceptions[0])
    return str(error)[:REASON_CHARACTERS_MAX] or "it did not answer"


def framed(message: object) -> bytes:
    """Encode a message as its length, followed by its msgpack."""
    body = msgspec.msgpack.encode(message)
    return _LENGTH.pack(len(body)) + body


@dataclass(slots=True)
class _Answer:
    arrived: trio.Event
    content: bytes = b""


class Child:
    """The parent's side of a process that runs `serve`."""

    def __init__(self, pipes: trio.abc.Stream, answer_bytes_max: int) -> None:
        self._pipes, self._numbers, self._bytes_max = pipes, count(), answer_bytes_max
        self._outbox, self._unsent = trio.open_memory_channel[bytes](0)
        self._received = bytearray()
        self._callers: dict[int, _Answer] = {}

    async def call(self, *arguments: object) -> bytes:
        """What the child's handler returns. To cancel a call disturbs no other."""
        number = next(self._numbers)
        frame = framed((number, arguments))
        answer = self._callers[number] = _Answer(trio.Event())
        try:
            await trio.lowlevel.checkpoint_if_cancelled()
            try:
                self._outbox.send_nowait(frame)  # saves a step of the scheduler
            except trio.WouldBlock:
                await self._outbox.send(frame)
            await answer.arrived.wait()
            return answer.content
        finally:
            self._callers.pop(number, None)

    async def _write(self) -> None:
        async for frame in self._unsent:
            await self._pipes.send_all(frame)

    async def _read(self) -> None:
        while True:
            (length,) = _LENGTH.unpack(await self._receive(_LENGTH.size))
            body = await self._receive(length)
            number, answer = codec.decode(tuple[int, bytes], body, bytes_max=length)
            if caller := self._callers.pop(number, None):
                caller.content = answer
                caller.arrived.set()

    async def _receive(self, length: int) -> bytes:
        if length > self._bytes_max:
            raise WorkerFailed("its answer is too long")
        while len(self._received) < length:
            if not (data := await self._pipes.receive_some()):
                raise WorkerFailed("its process has ended")
            self._received += data
        wanted = bytes(self._received[:length])
        del self._received[:length]
        return wanted


@asynccontextmanager
async def open_child(
    module: str,
    *arguments: str,
    answer_bytes_max: int = ANSWER_BYTES_MAX,
    pass_fds: Sequence[int] = (),
) -> AsyncIterator[Child]:
    """Run a module. If it fails, the body ends with a group of `FAILURES`."""
    command = module_command(module, *arguments)
    async with started_child(command, pass_fds) as pipes, trio.open_nursery() as nursery:
        child = Child(pipes, answer_bytes_max)
        nursery.start_soon(child._write)
        nursery.start_soon(child._read)
        yield child
        nursery.cancel_scope.cancel()


class BlockingChild:
    """A process that runs a module's `serve`, for one thread at a time. Errors: `FAILURES`."""

    def __init__(self, module: str, *arguments: str) -> None:
        self._socket, theirs = socket.socketpair()
        with theirs:
            self._process = subprocess.Popen(
                module_command(module, *arguments),
                stdin=theirs.fileno(),
                stdout=theirs.fileno(),
                env=worker_environment(),
                start_new_session=True,
            )

    def call(self, *arguments: object, timeout_s: float) -> bytes:
        """Return what the child's handler returns. After a failure, `kill` the child."""
        self._socket.settimeout(timeout_s)
        self._socket.sendall(framed((0, arguments)))
        with self._socket.makefile("rb") as answers:
            length = int.from_bytes(answers.read(_LENGTH.size))
            if not (body := answers.read(min(length, ANSWER_BYTES_MAX))):
                raise WorkerFailed("its process has ended")
        return codec.decode(tuple[int, bytes], body, bytes_max=ANSWER_BYTES_MAX)[1]

    def kill(self) -> None:
        """End the process, and with it a call of another thread."""
        self._process.kill()
        self._process.wait()
        self._socket.close()


def serve(handler: Callable[..., bytes], *, in_threads: bool = True) -> None:
    """Answer the parent's calls, and end with the parent.

    If calls run `in_threads`, they overlap, and the process ends even in the middle of a proof.
    Otherwise they run one after the other, which is cheaper if they are short.
    """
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

    while call := _read_call(sys.stdin.buffer):
        if in_threads:
            threading.Thread(target=answer, args=call, daemon=True).start()
        else:
            answer(*call)
    os._exit(0)


def _read_call(source: BinaryIO) -> tuple[int, list[object]] | None:
    """Read a call's number and arguments; None if the parent has ended, or has another protocol."""
    try:
        (length,) = _LENGTH.unpack(source.read(_LENGTH.size))
        return _CALL.decode(source.read(length))
    except (struct.error, msgspec.DecodeError):
        return None
