"""The fixture `world`: a copy of one deployment for each test."""

import pytest

from tests.features.states.world import Template


@pytest.fixture(scope="session")
def world_template(tmp_path_factory):
    return Template.deployed(tmp_path_factory.mktemp("states"))


@pytest.fixture
def world(world_template, tmp_path):
    with world_template.copy(tmp_path / "world") as world:
        yield world
