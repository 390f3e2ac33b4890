"""A command that waits for a validator goes on while its node restarts."""

from types import SimpleNamespace

import pytest
import trio

from outcry.cli.faults import WaitedInVain
from outcry.client import NodeUnreachable, Viewer
from outcry.devnet.processes import reserve_port
from outcry.features.staking.cli import shared
from outcry.node.api.server import serve_api
from tests.node.api.api_world import open_world
from tests.waiting import until


async def test_waiting_survives_a_restart_of_the_api(tmp_path, capsys, monkeypatch):
    async def restart():
        await until(lambda: "no node answers" in capsys.readouterr().err)
        await serve_api(world.node, "127.0.0.1", port)

    monkeypatch.setattr("outcry.cli.connect.RECONNECT_PAUSE_S", 0.01)
    port = reserve_port()
    async with open_world(tmp_path, validators=4) as world, trio.open_nursery() as nursery:
        running, stopped = trio.CancelScope(), trio.Event()

        async def serve(task_status):
            with running:
                await serve_api(world.node, "127.0.0.1", port, task_status=task_status)
            stopped.set()

        async with Viewer.connect(await nursery.start(serve)) as viewer:
            running.cancel()
            await stopped.wait()
            nursery.start_soon(restart)
            assert (await shared.follow(viewer, "v0", bool, "voting"))["status"] == "voting"
        nursery.cancel_scope.cancel()


def answering(*listings):
    """A viewer whose node gives these (height, validator), and then never answers again."""
    left = list(listings)

    async def validators(**_):
        if not left:
            raise NodeUnreachable("http://127.0.0.1:1", "refused")
        height, one = left.pop(0)
        return SimpleNamespace(epoch=1, height=height, ends_ms=0, time_ms=0, find=lambda _: one)

    return SimpleNamespace(validators=validators)


async def test_waiting_ends_if_the_node_never_comes_back(autojump_clock):
    with pytest.raises(WaitedInVain, match="no node has answered for 10 minutes"):
        await shared.follow(answering(), "eve", bool, "voting")
    assert autojump_clock.current_time() >= shared.UNREACHABLE_S_MAX


async def test_a_node_that_comes_back_with_an_old_state_is_not_believed(autojump_clock):
    leaving = SimpleNamespace(status="leaving", unbonding=[], reason="")
    viewer = answering((90, leaving), (5, None), (91, leaving), (92, None))
    await shared.follow(viewer, "eve", lambda one: one is None, "out of the set")
    assert autojump_clock.current_time() == 3 * shared.FOLLOW_PAUSE_S
