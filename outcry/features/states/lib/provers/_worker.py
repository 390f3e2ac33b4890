"""A worker, as a local process or inside one of Dask. It keeps its keys in memory until it ends."""

from contextlib import suppress
from typing import Final

import msgspec

from outcry.features.states.lib.faults import StateKeyUnusable
from outcry.features.states.lib.keys import keep_key, key_path, load_key
from outcry.features.states.lib.provers._requests import (
    DONE,
    MISSING,
    LoadKey,
    TakeKeyPart,
    WorkerRequest,
)
from outcry.features.states.lib.statements import piece_statement
from outcry.features.states.types.keys import StatementKey
from outcry.primitives.runtime.calls import serve
from outcry.privacy.groth16.prover import Prover

_provers: Final[dict[StatementKey, Prover]] = {}
_parts: Final[dict[StatementKey, dict[int, bytes]]] = {}


def answer(encoded: bytes) -> bytes:
    """Carry out one request, on one core. Errors: those of keys and prover."""
    request: WorkerRequest = msgspec.json.decode(encoded, type=WorkerRequest, strict=False)
    key = request.key
    if isinstance(request, LoadKey):
        return DONE if key in _provers else _load(key)
    if isinstance(request, TakeKeyPart):
        _parts.setdefault(key, {})[request.start] = request.content
        return DONE
    statement = piece_statement(key.size)
    return _provers[key].prove(statement, request.claim, request.piece, threads_max=1)


def _load(key: StatementKey) -> bytes:
    with suppress(StateKeyUnusable):
        if key in _parts:
            keep_key(key, b"".join(part for _, part in sorted(_parts.pop(key).items())))
        _provers[key] = Prover(load_key(key, key_path(key)))
        return DONE
    return MISSING


if __name__ == "__main__":
    serve(answer)
