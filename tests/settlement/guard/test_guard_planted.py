"""Each planted mistake fails the test that names it."""

from copy import deepcopy
from functools import cache

import pytest

from outcry.settlement.artifacts import load
from tests.features.states.contracts.machines import Refused
from tests.settlement.guard.mistakes import SOURCES, catchers, switched_artifact, switched_source
from tests.settlement.guard.rig import funded_rig
from tests.sizes import sized

pytestmark = pytest.mark.long


IN_THE_GUARD = [mistake for mistake in catchers() if mistake.place.startswith("Guard.")]


def artifact_under_test(name):
    """To compile the vault with its switches takes long."""
    is_switched = sized(name == "Guard", full=True)
    return switched_artifact(name) if is_switched else load(name)


@cache
def run(test, switch):
    rig = deepcopy(funded_rig(artifact_under_test))
    rig.evm.switch = switch
    test(rig)


def test_every_assertion_that_the_second_vault_lacks_has_a_mistake():
    second = "".join(path.read_text() for path in SOURCES.parent.glob("*.vy"))
    third = "".join(map(switched_source, SOURCES.glob("*.vy")))
    checks = [line.strip() for line in third.splitlines() if line.strip().startswith("assert ")]
    assert [line for line in checks if "gaslimit" not in line and line not in second] == []


@pytest.mark.parametrize("mistake", sized(IN_THE_GUARD[:2], catchers()), ids=str)
def test_a_mistake_is_caught(mistake, monkeypatch):
    # With all its switches, the vault is too large for a real chain.
    monkeypatch.setattr("eth.vm.forks.spurious_dragon.computation.EIP170_CODE_SIZE_LIMIT", 2**16)
    test = catchers()[mistake]
    run(test, 0)
    with pytest.raises((AssertionError, Refused, pytest.fail.Exception)):
        run(test, 1 + list(catchers()).index(mistake))
