"""The queue of pieces: gives each to a free worker, checks its proof, and retries failures."""

from collections import deque
from collections.abc import Awaitable, Callable, Sequence
from typing import Final, NamedTuple

import msgspec
import structlog
import trio

from outcry.features.states.lib.faults import BlockUnprovable, ProversStalled
from outcry.features.states.lib.keys import key_path
from outcry.features.states.lib.provers._requests import (
    DONE,
    MISSING,
    LoadKey,
    ProvePiece,
    TakeKeyPart,
    WorkerRequest,
)
from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.types.blocks import BuiltBlock, PieceClaim, PieceSecrets
from outcry.features.states.types.keys import StateKeys, StatementKey
from outcry.primitives import groth16
from outcry.primitives.runtime.calls import FAILURES, WorkerFailed, reason_of
from outcry.privacy.circuit import Untrue
from outcry.privacy.groth16.prover import OnProgress

log = structlog.get_logger(__name__)

ANSWER_S_MAX: Final = 60  # for a request, and the next for each slot; longer: the worker has failed
SLOT_S_MAX: Final = 3
PAUSE_S_MIN: Final = 5  # before a failed worker is used again; it doubles with each failure
PAUSE_S_MAX: Final = 300
STALLED_S_MAX: Final = 600  # without any valid proof: E776
KEY_PART_BYTES: Final = 4 << 20

Worker = Callable[[bytes], Awaitable[bytes]]
"""Gives the answer to an encoded request."""


def check_piece(claim: PieceClaim, piece: PieceSecrets) -> None:
    """Check a piece by the circuit itself, without a key, in a twentieth of a proof's time.

    Errors: `Untrue`, whose `guards` begin with "slot N: "; ValueError for a malformed piece.
    """
    statement = piece_statement(len(piece.slots))
    statement.witness(statement.compile(), claim, piece)


def check_block(number: int, built: BuiltBlock) -> None:
    """Check all pieces of a block. Errors: `BlockUnprovable`."""
    try:
        for claim, piece in zip(built.block.claims(), built.pieces, strict=True):
            check_piece(claim, piece)
    except (Untrue, ValueError) as error:
        raise BlockUnprovable(f"block {number} cannot be proved: {error}") from error


class ProverStatistics(NamedTuple):
    """The `workers` that are ready and the pieces `waiting`; the other two count from the start."""

    workers: int
    waiting: int
    proved: int
    failures: int


class _Job(NamedTuple):
    number: int
    request: ProvePiece
    results: trio.MemorySendChannel[tuple[int, bytes | Exception]]

    @property
    def is_wanted(self) -> bool:
        return self.results.statistics().open_receive_channels > 0


class Provers:
    """The provers that `open_provers` gives. Pieces are served in the order of the calls."""

    def __init__(self, keys: StateKeys) -> None:
        self._keys = keys.pieces
        self._waiting, self._idle = deque[_Job](), trio.lowlevel.ParkingLot()
        self._workers = self._proved = self._failures = 0
        self._proved_at, self._last_failure = trio.current_time(), "none"

    def statistics(self) -> ProverStatistics:
        """The counts at this instant."""
        return ProverStatistics(self._workers, len(self._waiting), self._proved, self._failures)

    async def prove(
        self,
        claims: Sequence[PieceClaim],
        pieces: Sequence[PieceSecrets],
        on_progress: OnProgress | None = None,
    ) -> list[bytes]:
        """A verified proof of 128 bytes for each piece; `groth16.expand` gives the EVM's form.

        Errors: those of `check_piece`; `ProversStalled`, after which you may call again.
        """
        send, results = trio.open_memory_channel[tuple[int, bytes | Exception]](len(pieces))
        self._waiting += [
            _Job(number, ProvePiece(self._keys[len(piece.slots)], claim, piece), send)
            for number, (claim, piece) in enumerate(zip(claims, pieces, strict=True))
        ]
        self._idle.unpark_all()
        proofs, began = dict[int, bytes](), trio.current_time()
        try:
            while len(proofs) < len(pieces):
                with trio.move_on_at(self._deadline(began)):
                    number, result = await results.receive()
                    if isinstance(result, Exception):
                        raise result
                    proofs[number] = result
                    if on_progress:
                        on_progress(len(proofs), len(pieces))
        finally:
            results.close()
            self._waiting = deque(job for job in self._waiting if job.is_wanted)
        return [proofs[number] for number in range(len(pieces))]

    async def use(self, worker: Worker, threads: int = 1) -> None:
        """Have a worker load the keys, and then prove until it fails. Errors: `FAILURES`."""
        for key in self._keys.values():
            await _load(worker, key)
        self._workers += 1
        try:
            async with trio.open_nursery() as nursery:
                for _ in range(threads):
                    nursery.start_soon(self._take_jobs, worker)
        finally:
            self._workers -= 1

    async def supervise(self, name: str, run: Callable[[], Awaitable[None]]) -> None:
        """Run a worker until cancelled, with growing pauses after its failures."""
        pause_s = PAUSE_S_MIN
        while True:
            began = trio.current_time()
            try:
                await run()
            except* FAILURES as group:
                self._failures += 1
                self._last_failure = reason_of(group)
                meaning = "its pieces go to other workers, and it is tried again later"
                log.warning("prover_failed", worker=name, reason=reason_of(group), meaning=meaning)
            if trio.current_time() - began > PAUSE_S_MAX:
                pause_s = PAUSE_S_MIN
            await trio.sleep(pause_s)
            pause_s = min(2 * pause_s, PAUSE_S_MAX)

    def _deadline(self, began: float) -> float:
        deadline = max(began, self._proved_at) + STALLED_S_MAX
        if trio.current_time() >= deadline:
            raise ProversStalled(
                f"no worker has given a proof for {STALLED_S_MAX} s "
                f"(the last failure: {self._last_failure}); {ProversStalled.advice}"
            )
        return deadline

    async def _take_jobs(self, worker: Worker) -> None:
        while True:
            while not self._waiting:
                await self._idle.park()
            job, result = self._waiting.popleft(), None
            try:
                result = await self._result(worker, job.request)
            finally:
                self._settle(job, result)

    def _settle(self, job: _Job, result: bytes | Exception | None) -> None:
        if not job.is_wanted:
            return
        if result is None:
            self._waiting.appendleft(job)
            self._idle.unpark_all()
        else:
            job.results.send_nowait((job.number, result))

    async def _result(self, worker: Worker, request: ProvePiece) -> bytes | Exception:
        """The proof, or why there can be none. Only this process decides that a piece is untrue."""
        answer = await _ask(worker, request)
        if groth16.verify(request.key.verifying, answer, request.claim):
            self._proved, self._proved_at = self._proved + 1, trio.current_time()
            return answer
        try:
            await trio.to_thread.run_sync(check_piece, request.claim, request.piece)
        except (Untrue, ValueError) as error:
            return error
        raise WorkerFailed(f"it gave no valid proof, but {answer!r}")


async def _ask(worker: Worker, request: WorkerRequest) -> bytes:
    with trio.fail_after(ANSWER_S_MAX + SLOT_S_MAX * request.key.size):
        return await worker(msgspec.json.encode(request))


async def _load(worker: Worker, key: StatementKey) -> None:
    """Have a worker load a key, and send it the file if it has none."""
    answer = await _ask(worker, LoadKey(key))
    if answer == MISSING:
        async with await trio.open_file(key_path(key), "rb") as file:
            while part := await file.read(KEY_PART_BYTES):
                await _ask(worker, TakeKeyPart(key, await file.tell() - len(part), part))
        answer = await _ask(worker, LoadKey(key))
    if answer != DONE:
        raise WorkerFailed(f"it did not load the key: {answer!r}")
