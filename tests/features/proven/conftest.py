"""The fixtures `proven_node` for one test and `proven_network` for one file; their clocks run."""

import pytest

from tests.features.proven.nodes import deployed, proven_copy


@pytest.fixture(scope="session")
def proven_template(tmp_path_factory):
    return deployed(tmp_path_factory.mktemp("proven-template"))


@pytest.fixture
def proven_node(proven_template, tmp_path_factory):
    with proven_copy(proven_template, tmp_path_factory.mktemp("proven")) as node:
        yield node


@pytest.fixture(scope="module")
def proven_network(proven_template, tmp_path_factory):
    with proven_copy(proven_template, tmp_path_factory.mktemp("proven")) as node:
        yield node
