"""The fixture `rig`: a started operator, and in its inbox Alice's USD and Bob's XOM."""

from contextlib import closing

import pytest

from tests.features.states.operator.rig import Rig
from tests.features.states.world import USD, XOM


@pytest.fixture(scope="session")
def funded_template(world_template, tmp_path_factory):
    folder = tmp_path_factory.mktemp("funded") / "world"
    with world_template.copy(folder) as world:
        world.open(world.alice, USD, 100_000)
        world.open(world.bob, XOM, 100_000)
    return world_template._replace(folder=folder)


@pytest.fixture
def world(funded_template, tmp_path):
    with funded_template.copy(tmp_path / "world") as world:
        world.alice.account, world.bob.account = 1, 2
        yield world


@pytest.fixture
def rig(world, tmp_path):
    with closing(Rig(world, tmp_path)) as rig:
        rig.restart()
        yield rig
