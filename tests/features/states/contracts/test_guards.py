"""Each guard of the contracts is the only one that stops some lie."""

from copy import deepcopy

import pytest

from outcry.settlement.artifacts import load
from tests.features.states.contracts import (  # noqa: F401
    block_lies,
    grace_lies,
    quorum_lies,
    registry_lies,
    state_lies,
)
from tests.features.states.contracts.machines import Refused
from tests.features.states.contracts.rig import funded_rig
from tests.features.states.contracts.switches import LIES, switched_artifact, switched_sources
from tests.sizes import sized

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]

REGISTRY_GUARDS = "token has an id", "register: self.ids", "tier is fixed"


def artifact_under_test(name):
    """To compile all contracts with their switches takes long."""
    is_switched = sized(name == "TokenRegistry", full=True)
    return switched_artifact(name) if is_switched else load(name)


def test_every_guard_has_its_lie():
    assert sorted(switched_sources()[0]) == sorted(LIES)


@pytest.mark.parametrize("guard", LIES)
def test_the_contracts_refuse_a_lie(rig, guard):
    tell, reason = LIES[guard]
    with pytest.raises(Refused, match=f"^{reason}$"):
        tell(rig)


@pytest.mark.parametrize("guard", sized(REGISTRY_GUARDS, LIES))
def test_without_its_guard_the_lie_passes(guard):
    rig = deepcopy(funded_rig(artifact_under_test))
    rig.evm.switch = 1 + switched_sources()[0].index(guard)
    LIES[guard][0](rig)
