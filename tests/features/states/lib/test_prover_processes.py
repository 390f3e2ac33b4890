"""Provers as real processes: local ones, and a Dask scheduler that does not answer."""

import subprocess
import sys
from contextlib import suppress

import pytest
import trio

from outcry.devnet.processes import reserve_port
from outcry.features.states.lib.faults import ProversUnreachable
from outcry.features.states.lib.provers import _pool, _starting, open_provers
from outcry.features.states.types.keys import development_state_keys
from outcry.primitives import groth16
from outcry.primitives.runtime.calls import framed
from tests.features.states.lib.pieces import fills
from tests.waiting import WAIT_S, until

pytestmark = pytest.mark.process

KEYS = development_state_keys(1)


@pytest.fixture
def children(monkeypatch):
    """The processes that trio has started."""
    started, open_process = [], trio.lowlevel.open_process

    async def recording(*arguments, **options):
        started.append(await open_process(*arguments, **options))
        return started[-1]

    monkeypatch.setattr(trio.lowlevel, "open_process", recording)
    return started


async def prove_one(provers):
    claims, pieces = fills(1)
    with trio.fail_after(2 * WAIT_S):
        (proof,) = await provers.prove(claims, pieces)
    assert groth16.verify(KEYS.small.verifying, proof, claims[0])


async def test_a_killed_process_is_replaced_and_none_is_left(children, monkeypatch):
    monkeypatch.setattr(_pool, "PAUSE_S_MIN", 0)
    with suppress(ZeroDivisionError):  # the body's error is not wrapped in a group
        async with open_provers(KEYS, processes=1) as provers:
            await until(lambda: provers.statistics().workers)
            children[-1].kill()
            await prove_one(provers)
            raise ZeroDivisionError
    assert provers.statistics() == (0, 0, 1, 1)
    assert None not in [child.returncode for child in children]


def test_a_busy_child_ends_when_its_parents_pipe_closes():
    program = "import time, outcry.primitives.runtime.calls as calls; calls.serve(time.sleep)"
    call = framed((0, [10 * WAIT_S]))
    subprocess.run([sys.executable, "-c", program], input=call, timeout=WAIT_S, check=True)


async def test_a_scheduler_that_does_not_answer_is_reported_at_the_start(monkeypatch):
    monkeypatch.setattr(_starting, "SCHEDULER_S_MAX", 0.1)
    with pytest.raises(ProversUnreachable, match="did not answer"):
        async with open_provers(KEYS, dask=f"tcp://127.0.0.1:{reserve_port()}"):
            pass
