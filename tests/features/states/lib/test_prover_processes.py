"""Provers as real processes: local ones, and a Dask cluster on loopback."""

import subprocess
import sys
from contextlib import closing, suppress

import psutil
import pytest
import trio

from outcry.devnet.processes import reserve_port
from outcry.features.states.lib.faults import ProversUnreachable
from outcry.features.states.lib.provers import _pool, _starting, open_provers
from outcry.features.states.types.keys import development_state_keys
from outcry.primitives import groth16
from outcry.primitives.runtime.calls import framed
from tests.devnet.lab.simulation.test_dask import DaskCluster, elsewhere
from tests.features.states.lib.pieces import fills
from tests.waiting import WAIT_S, until

pytestmark = pytest.mark.process

KEYS = development_state_keys(1)
# Stands in for Outcry on a worker. If its result is unpickled, a folder appears.
PICKLING_WORKER = """
import os, sys

class Result:
    def hex(self): return self
    def __reduce__(self): return os.mkdir, ({marker!r},)

def answer(request): return Result()

for name in "", ".states", ".states.lib", ".states.lib.provers", ".states.lib.provers._worker":
    sys.modules["outcry.features" + name] = sys.modules[__name__]
"""


@pytest.fixture
def children(monkeypatch):
    """The processes that trio has started."""
    started, open_process = [], trio.lowlevel.open_process

    async def recording(*arguments, **options):
        started.append(await open_process(*arguments, **options))
        return started[-1]

    monkeypatch.setattr(trio.lowlevel, "open_process", recording)
    return started


@pytest.fixture
def cluster(tmp_path):
    with closing(DaskCluster(tmp_path)) as started:
        started.start_scheduler()
        yield started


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


async def test_a_dask_worker_gets_the_key_and_no_result_runs_code(cluster, tmp_path, monkeypatch):
    marker, package = tmp_path / "unpickled", elsewhere(tmp_path / "other") / "outcry"
    (package / "__init__.py").write_text(PICKLING_WORKER.format(marker=str(marker)))
    with monkeypatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        cluster.start_worker()
        patch.setenv("PYTHONPATH", str(package.parent))
        cluster.start_worker()
    async with open_provers(KEYS, dask=cluster.address) as provers:
        await until(lambda: provers.statistics().failures)
        await prove_one(provers)
    assert not marker.exists()
    assert "only plain data" in provers._last_failure
    assert [path.stem for path in tmp_path.glob("cache/outcry/*.key")] == [KEYS.small.file.hex()]


@pytest.mark.long
async def test_proving_outlasts_a_dask_worker_and_the_connection(cluster, children):
    first = cluster.start_worker()
    async with open_provers(KEYS, dask=cluster.address) as provers:
        await until(lambda: provers.statistics().workers)
        psutil.Process(first).suspend()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(prove_one, provers)
            cluster.start_worker()
            await until(lambda: provers.statistics().workers == 2)
            cluster.end(first)
        children[-1].kill()
        await prove_one(provers)


async def test_a_scheduler_that_does_not_answer_is_reported_at_the_start(monkeypatch):
    monkeypatch.setattr(_starting, "SCHEDULER_S_MAX", 0.1)
    with pytest.raises(ProversUnreachable, match="did not answer"):
        async with open_provers(KEYS, dask=f"tcp://127.0.0.1:{reserve_port()}"):
            pass
