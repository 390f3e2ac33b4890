"""Swaps on a chain where somebody has deployed the aggregator of 0.3.0."""

import pytest

from outcry.routing.chain import to_hex
from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.contracts.faults import AggregatorOutdated
from outcry.routing.execution.outbox import Outbox
from tests.routing.execution.scene import intent
from tests.routing.real import RealVenues
from tests.routing.world import EARLIER_AGGREGATOR
from tests.sizes import sample

pytestmark = pytest.mark.extras("anvil", "venues")


class Killed(BaseException):
    """Ends a swap as a signal would."""


@pytest.fixture
def venues(world):
    real, amounts = RealVenues(world), {"ETH": 100, "USD": 300_000}
    real.managed(500, [1_000], **amounts)
    for venue in "pancakeswap-v3", "sushiswap-v3":
        real.concentrated(500, [1_000], venue, **amounts)
    return real.venues


async def test_the_settings_may_name_it_at_any_address(scene, venues):
    address = to_hex(scene.world.deploy(EARLIER_AGGREGATOR))
    async with scene.routing(venues=venues, aggregator=address) as routing:
        with pytest.raises(AggregatorOutdated, match="on uniswap-v4; remove aggregator from"):
            await routing.quote(intent(venues=("uniswap-v4",)))
        scene.assert_traded(await scene.swap(routing))
    assert len(list(scene.world.logs(address=address))) == 1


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
