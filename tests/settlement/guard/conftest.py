"""The fixture `rig`."""

from copy import deepcopy

import pytest

from tests.settlement.guard.rig import funded_rig


@pytest.fixture
def rig():
    return deepcopy(funded_rig())
