"""The fixture `world`: a copy of one deployment for each test. It can be given version 1."""

import pytest

from tests.features.states.world import Template


@pytest.fixture(scope="session")
def world_template(tmp_path_factory):
    return Template.deployed(tmp_path_factory.mktemp("states"))


@pytest.fixture(scope="session")
def first_template(tmp_path_factory):
    return Template.deployed(tmp_path_factory.mktemp("states"), version=1)


@pytest.fixture
def world(request, world_template, tmp_path):
    if getattr(request, "param", None) == 1:
        yield request.getfixturevalue("first_world")
        return
    with world_template.copy(tmp_path / "world") as world:
        yield world


@pytest.fixture
def first_world(first_template, tmp_path):
    with first_template.copy(tmp_path / "world") as world:
        yield world
