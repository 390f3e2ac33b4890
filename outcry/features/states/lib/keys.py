"""The proving keys of proven states: a file for each statement, named in the cache by its SHA-256.

    keep_key(keys.exit, content)                # a ceremony's file, from any source
    await ensure_key(keys.exit, on_progress)    # derives a development key if it is missing
    proof = Prover(load_key(keys.exit)).prove(EXIT, claim, ledger)

`python -m outcry.features.states.lib.keys SIZE` derives a development key, and prints a dot a step.
"""

import sys
from contextlib import suppress
from hashlib import file_digest, sha256
from pathlib import Path
from typing import Any, Final

import trio

from outcry.features.states.lib.faults import StateKeyNotStored, StateKeyUnusable
from outcry.features.states.lib.statements import EXIT, piece_statement
from outcry.features.states.types.keys import EXIT_SIZE, StatementKey, development_circuits
from outcry.primitives import codec
from outcry.primitives.codec import Record
from outcry.primitives.runtime.children import module_command, started_child
from outcry.primitives.runtime.durable import replace_file
from outcry.privacy.cache import cache_folder, turn_at
from outcry.privacy.circuit import Statement
from outcry.privacy.groth16.prover import OnProgress
from outcry.privacy.groth16.proving_key import ProvingKey
from outcry.privacy.groth16.setup import DERIVING_STEPS, Trapdoor, derive

DERIVING_S_MAX: Final = 900  # with the wait for another process; longer: E774
DEVELOPMENT_TRAPDOOR: Final = Trapdoor.from_seed(b"outcry/states/development/1")


class _File(Record, tag="outcry/states/proving-key/1"):
    key: ProvingKey


def statement_of(size: int) -> Statement[Any, Any]:
    """The statement that a key of this size is for."""
    return EXIT if size == EXIT_SIZE else piece_statement(size)


def key_file(size: int, proving: ProvingKey) -> tuple[StatementKey, bytes]:
    """What the chain publishes of a proving key, and the content of its file."""
    content = codec.encode(_File(proving))
    return StatementKey(size, proving.verifying, sha256(content).digest()), content


def derived_file(size: int, on_progress: OnProgress | None = None) -> tuple[StatementKey, bytes]:
    """The `key_file` of a new development key. It takes about a second for each slot."""
    return key_file(size, derive(statement_of(size).compile(), DEVELOPMENT_TRAPDOOR, on_progress))


def key_path(key: StatementKey) -> Path:
    """Where the user's cache has the proving key, if it has it."""
    return cache_folder() / f"{key.file.hex()}.key"


def has_key(key: StatementKey, path: Path | None = None) -> bool:
    """Whether a file, or else the cache, has the proving key, undamaged."""
    with suppress(OSError), (path or key_path(key)).open("rb") as file:
        return file_digest(file, "sha256").digest() == key.file
    return False


def load_key(key: StatementKey, path: Path | None = None) -> ProvingKey:
    """Read a proving key from a file, or from the cache, where a missing development key is
    derived first. Errors: `StateKeyUnusable`, `StateKeyNotStored`."""
    if path is None and key in development_circuits():
        _derive_once(key)
    return _decoded(key, _read(key, path or key_path(key)))


def keep_key(key: StatementKey, source: Path | bytes) -> None:
    """Check a file or its content, and put it into the cache.

    Errors: `StateKeyUnusable`, `StateKeyNotStored`.
    """
    content = _read(key, source) if isinstance(source, Path) else source
    _decoded(key, content)
    with turn_at(key_path(key)):
        _store(key, content)


async def ensure_key(key: StatementKey, on_progress: OnProgress | None = None) -> Path:
    """The proving key's file in the cache. Another process derives a missing development key.

    Errors: `StateKeyUnusable` if any other key is missing; `StateKeyNotStored`.
    """
    if await trio.to_thread.run_sync(has_key, key):
        return key_path(key)
    if key not in development_circuits():
        raise StateKeyUnusable(f"{_name(key)} is missing or damaged: {key_path(key)}")
    report, output = on_progress or (lambda _done, _total: None), b""
    report(0, DERIVING_STEPS)
    with trio.move_on_after(DERIVING_S_MAX):
        async with started_child(module_command(__name__, str(key.size))) as pipes:
            async for data in pipes:
                output += data
                report(len(output) - len(output.lstrip(b".")), DERIVING_STEPS)
    if not await trio.to_thread.run_sync(has_key, key):
        reason = output.lstrip(b".").decode(errors="replace")
        raise StateKeyNotStored(reason or f"the process that derives {_name(key)} did not finish")
    report(DERIVING_STEPS, DERIVING_STEPS)
    return key_path(key)


def _name(key: StatementKey) -> str:
    return f"the proving key for the {statement_of(key.size).name}"


def _read(key: StatementKey, path: Path) -> bytes:
    try:
        with path.open("rb") as file:
            return file.read(key.file_bytes_max + 1)
    except OSError as error:
        raise StateKeyUnusable(f"cannot read {_name(key)} from {path}: {error.strerror}") from None


def _decoded(key: StatementKey, content: bytes) -> ProvingKey:
    if sha256(content).digest() != key.file:
        raise StateKeyUnusable(f"this is not {_name(key)}, whose SHA-256 is {key.file.hex()}")
    with suppress(codec.Malformed, codec.Oversized):
        proving = codec.decode(_File, content, bytes_max=key.file_bytes_max).key
        if proving.verifying == key.verifying:
            return proving
    raise StateKeyUnusable(
        f"the file that the chain names as {_name(key)} does not fit its verifying key; "
        "do not use these contracts"
    )


def _derive_once(key: StatementKey, on_progress: OnProgress | None = None) -> None:
    with turn_at(key_path(key)):
        if has_key(key):
            return
        derived, content = derived_file(key.size, on_progress)
        if derived != key:
            raise StateKeyNotStored("the statements have changed; run scripts/development_keys.py")
        _store(key, content)


def _store(key: StatementKey, content: bytes) -> None:
    """Write the file, and remove what killed writers have left. The caller holds its lock."""
    path = key_path(key)
    try:
        for unfinished in path.parent.glob(f".{path.name}.*"):
            unfinished.unlink()
        replace_file(path, content)
    except OSError as error:
        raise StateKeyNotStored(f"cannot write {path}: {error.strerror}") from None


def _main(size: int) -> None:
    """Derive a key. If the parent has ended, the next dot ends this process."""
    (key,) = (key for key in development_circuits() if key.size == size)
    with suppress(BrokenPipeError), open(sys.stdout.fileno(), "wb", buffering=0) as output:

        def report(_done: int, _total: int) -> None:
            output.write(b".")

        try:
            _derive_once(key, report)
        except StateKeyNotStored as fault:
            output.write(fault.sentence.encode())


if __name__ == "__main__":
    _main(int(sys.argv[1]))
