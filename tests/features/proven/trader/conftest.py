"""The command in this process, and contracts that are verified once for all tests."""

import pytest

from outcry.features.states.settlement.deployment import verify_states
from tests.cli.conftest import outcry  # noqa: F401

_VERIFIED = {}


@pytest.fixture(autouse=True, scope="module")
def _verified_once():
    def verify(chain, address):
        if address not in _VERIFIED:
            _VERIFIED[address] = verify_states(chain, address)
        return _VERIFIED[address]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("outcry.features.states.settlement.chain.verify_states", verify)
        patch.setattr("outcry.features.states.holder.folder.verify_states", verify)
        yield
