"""The commands in this process, for alice in a `SwapWorld`."""

import json
from pathlib import Path

import pytest

from outcry.routing.execution.outbox import Outbox
from tests.cli.conftest import outcry  # noqa: F401


@pytest.fixture
def commands_in(request, monkeypatch):
    command = request.getfixturevalue("outcry")

    def run(typed, code=0):
        done = command(*typed.split())
        assert done.code == code, done.out + done.err
        return json.loads(done.out) if "--json" in typed else done.out + done.err

    def enter(world):
        world.alice.save(Path("outcry-wallet.json"), "secret", light=True)
        monkeypatch.setenv("OUTCRY_ROUTING", str(world.file))
        return run

    return enter


@pytest.fixture
def run(commands_in, world):
    """Type a command, and expect an exit code; its JSON, or all that it has printed."""
    return commands_in(world)


@pytest.fixture
def interrupted(run, world, monkeypatch):
    """Press Ctrl-C just after a swap of USD was sent; what the command has printed."""
    offer = Outbox.offer

    async def offer_and_interrupt(*given):
        await offer(*given)
        world.mine()  # anvil answers before it mines
        raise KeyboardInterrupt

    def interrupt(typed):
        world.approve(world.alice, "USD", 10**30)
        with monkeypatch.context() as patch:
            patch.setattr(Outbox, "offer", offer_and_interrupt)
            return run(typed, 130)

    return interrupt
