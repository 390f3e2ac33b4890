"""The fixture `rig`, and its first state as `one`."""

from copy import deepcopy

import pytest

from tests.features.states.contracts.rig import funded_rig


@pytest.fixture
def rig():
    return deepcopy(funded_rig())


@pytest.fixture
def one(rig):
    return rig.one
