"""The process that runs graphql-core for a node, and measures and limits its processor time.

Its argument is the niceness with which it runs queries. The first call brings the OpenAPI document.
Each later one has a request, and for its second step the `Answers`. All return a `Step` in
msgpack.
"""

import math
import signal
import sys
import time
from collections.abc import Callable
from functools import partial
from typing import Final, NoReturn

import msgspec
from msgspec.structs import replace

from outcry.node.api.graphql.execution import Executor
from outcry.node.api.graphql.faults import GraphQLTooCostly
from outcry.node.api.graphql.messages import Answers, Step, refusal_step
from outcry.node.api.graphql.schema import make_schema
from outcry.primitives.runtime.calls import serve
from outcry.primitives.runtime.priority import lower_priority

STEP_S_MAX: Final = 3.0  # of processor time, whatever else the machine does; longer: E028
_REPEAT_S: Final = 0.1  # Python drops an interruption that arrives in a finalizer


class _TimeUsed(BaseException):
    """Ends a step. The library would turn an `Exception` into one field's error, and go on."""


def _interrupt(*_: object) -> NoReturn:
    raise _TimeUsed


def _bounded(work: Callable[[], Step]) -> Step:
    try:
        signal.setitimer(signal.ITIMER_PROF, STEP_S_MAX, _REPEAT_S)
        try:
            return work()
        finally:
            signal.setitimer(signal.ITIMER_PROF, 0)
    except _TimeUsed:
        return refusal_step(GraphQLTooCostly(f"the query computes for more than {STEP_S_MAX:g} s"))
    except RecursionError:
        return refusal_step(GraphQLTooCostly("the query is nested too deeply"))
    except GraphQLTooCostly as fault:
        return refusal_step(fault)


def main() -> None:
    """Answer the node's calls, one after the other, until it ends."""
    executor: Executor | None = None

    def answer(message: bytes, answers: Answers | None = None) -> bytes:
        nonlocal executor
        if executor is None:
            executor = Executor(make_schema(msgspec.json.decode(message)))
            lower_priority(int(sys.argv[1]))
            return msgspec.msgpack.encode(Step())
        began_s = time.thread_time()
        if answers is None:
            step = _bounded(partial(executor.plan, message))
        else:
            step = _bounded(partial(executor.complete, message, answers))
        processor_ms = math.ceil((time.thread_time() - began_s) * 1_000)
        return msgspec.msgpack.encode(replace(step, processor_ms=processor_ms))

    signal.signal(signal.SIGPROF, _interrupt)
    serve(answer, in_threads=False)


if __name__ == "__main__":
    main()
