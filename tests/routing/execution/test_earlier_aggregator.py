"""Swaps on a chain where somebody has deployed the aggregator of 0.3.0."""

import pytest

from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.execution.outbox import Outbox
from tests.sizes import sample

pytestmark = pytest.mark.extras("anvil")


class Killed(BaseException):
    """Ends a swap as a signal would."""


@pytest.mark.parametrize("moment", sample(["approved", "signed", "mined"], 1))
async def test_a_swap_that_began_on_it_trades_once_beside_the_new_one(scene, monkeypatch, moment):
    store = Outbox.store

    def die(*_):
        raise Killed

    def store_and_die(outbox, key, signed):
        store(outbox, key, signed)
        if signed.outcome if moment == "approved" else key.endswith("/swap"):
            die()

    scene.world.downgrade_aggregator()
    step = (Aggregator, "result", die) if moment == "mined" else (Outbox, "store", store_and_die)
    async with scene.routing() as routing:
        with monkeypatch.context() as patch:
            patch.setattr(*step)
            with pytest.raises(Killed):
                await scene.swap(routing)
        scene.world.transact(routing.aggregator.deployment())
    async with scene.routing() as routing:
        scene.assert_traded(await routing.resume("one"))
