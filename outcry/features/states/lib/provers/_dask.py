"""The process that talks to a Dask cluster, so that the one with the operator's key never does.

Dask's client unpickles what scheduler and workers send, and a pickle can call any function that it
names. So in this process no pickle may name anything: results are text.
"""

import logging
import pickle
import sys
from functools import cache
from importlib import import_module
from typing import Any, Final

from outcry.primitives import codec
from outcry.primitives.runtime.calls import serve

TASK_S_MAX: Final = 600  # then a task is withdrawn; the parent's deadlines are shorter
RESULT_BYTES_MAX: Final = 1_024  # the rest is dropped


def _refuse_names(event: str, _arguments: object) -> None:
    if event == "pickle.find_class":
        raise pickle.UnpicklingError("the cluster may send only plain data")


@cache
def _client() -> Any:
    return import_module("dask.distributed").Client(sys.argv[1])


def prove_piece(request: bytes) -> str:
    """The task. It is sent as code, so the scheduler needs no Outcry."""
    try:
        from outcry.features.states.lib.provers._worker import answer

        return answer(request).hex()
    except Exception as error:  # noqa: BLE001  # guard: the pool logs and counts it
        return repr(error).encode().hex()


def _relay(worker: str | None = None, request: bytes = b"") -> bytes:
    """A worker's answer. Without arguments: the threads of each worker, by its address."""
    if worker is None:
        return codec.encode(_client().nthreads())
    future = _client().submit(prove_piece, request, workers=[worker], pure=False)
    try:
        return bytes.fromhex(future.result(TASK_S_MAX)[: 2 * RESULT_BYTES_MAX])
    finally:
        future.release()


if __name__ == "__main__":
    logging.disable()
    sys.addaudithook(_refuse_names)
    serve(_relay)
