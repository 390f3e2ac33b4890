"""Wait for a condition. The deadline only ends a test that has failed."""

import time

import httpx
import trio

WAIT_S = 60
PATIENCE_S = 300  # for a real node that starts or catches up beside other clusters
POLL_S = 0.005
BLOCKING_POLL_S = 0.05


async def until(find):
    """The first true result of `find()`; other tasks run meanwhile."""
    with trio.fail_after(WAIT_S):
        while not (found := find()):
            await trio.sleep(POLL_S)
    return found


def wait_until(find):
    """The first true result of `find()`, which another thread or process brings about."""
    deadline = time.monotonic() + WAIT_S
    while not (found := find()):
        assert time.monotonic() < deadline, f"the condition did not hold within {WAIT_S} s"
        time.sleep(BLOCKING_POLL_S)
    return found


def recorded_block(api, height):
    """A block, as soon as the node has it. Asking ends a rest."""

    def find():
        answer = httpx.get(f"{api}/v1/blocks/{height}", trust_env=False, timeout=WAIT_S)
        return answer.is_success and answer.json()

    return wait_until(find)
