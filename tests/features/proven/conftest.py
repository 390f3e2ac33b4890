"""The fixtures `proven_node` for one test and `proven_network` for one file; their clocks run."""

import pytest

from outcry.features.states.settlement.deployment import verify_states
from tests.features.proven.nodes import deployed, proven_copy

VERIFYING_MODULES = (
    "outcry.features.proven.cli.operators.contracts",
    "outcry.features.proven.service.duties.operation",
    "outcry.features.states.holder.folder",
    "outcry.features.states.settlement.chain",
)
_VERIFIED = {}
_TEMPLATES = []  # each module that imports the fixture has a copy of it, and would deploy again


@pytest.fixture(scope="module")
def _verified_once():
    """All copies of the template have the same contracts, so one verification serves them all."""

    def verify(chain, address):
        if address not in _VERIFIED:
            _VERIFIED[address] = verify_states(chain, address)
        return _VERIFIED[address]

    with pytest.MonkeyPatch.context() as patch:
        for module in VERIFYING_MODULES:
            patch.setattr(f"{module}.verify_states", verify)
        yield


@pytest.fixture(scope="session")
def proven_template(tmp_path_factory):
    if not _TEMPLATES:
        _TEMPLATES.append(deployed(tmp_path_factory.mktemp("proven-template")))
    return _TEMPLATES[0]


@pytest.fixture
def proven_node(proven_template, tmp_path_factory):
    with proven_copy(proven_template, tmp_path_factory.mktemp("proven")) as node:
        yield node


@pytest.fixture(scope="module")
def proven_network(proven_template, tmp_path_factory):
    with proven_copy(proven_template, tmp_path_factory.mktemp("proven")) as node:
        yield node
