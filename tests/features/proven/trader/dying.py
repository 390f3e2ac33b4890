"""Ends a move at each point where it notes a step, once."""

from contextvars import ContextVar
from pathlib import Path

from outcry.features.proven.client.steps import Steps
from outcry.features.states.settlement.connection import EvmConnection
from outcry.settlement.sender import Sender

PASSED = Path("passed-points")
_record = ContextVar("record", default=None)


def arm(replace, die):
    """Call `die` at the next point that the file `PASSED` lacks."""

    def reach(point):
        PASSED.touch()
        if point not in (passed := PASSED.read_text()).splitlines():
            PASSED.write_text(f"{passed}{point}\n")
            die()

    def around(point, call):
        if not point:
            return call()
        reach(f"before {point}")
        result = call()
        reach(f"after {point}")
        return result

    def saving(steps, **changes):
        around(" ".join(changes), lambda: save(steps, **changes))

    def calling(connection, call, once=None):
        before = _record.set(once)
        try:
            return send(connection, call, once)
        finally:
            _record.reset(before)

    def sending(sender, sent):
        record = _record.get()  # a node in this process sends without one
        return around(record and record.name, lambda: broadcast(sender, sent))

    def ending(steps):
        if steps.has_begun:
            reach("before the end")
        end(steps)

    save, broadcast, end = Steps.save, Sender._broadcast, Steps.end
    send = EvmConnection.send
    replace(EvmConnection, "send", calling)
    replace(Steps, "save", saving)
    replace(Sender, "_broadcast", sending)
    replace(Steps, "end", ending)
