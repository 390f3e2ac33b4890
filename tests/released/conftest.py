"""What released versions have stored."""

import pytest

from tests.released.stored_network import RELEASES, StoredNetwork, unpack

pytest.register_assert_rewrite("tests.released.checks", "tests.released.upgrading")


@pytest.fixture(scope="session", params=RELEASES)
def stored(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> StoredNetwork:
    """The network of each release; tests work on copies of its files."""
    return unpack(request.param, tmp_path_factory.mktemp(request.param))
