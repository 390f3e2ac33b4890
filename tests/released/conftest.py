"""What released versions have stored."""

from collections.abc import Callable
from functools import cache

import pytest

from tests.released.stored_network import RELEASES, StoredNetwork, unpack

pytest.register_assert_rewrite("tests.released.checks", "tests.released.upgrading")


@pytest.fixture(scope="session")
def unpacked(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], StoredNetwork]:
    """Unpacks each release once. A fixture with parameters is kept for only one of them."""
    return cache(lambda release: unpack(release, tmp_path_factory.mktemp(release)))


@pytest.fixture(scope="session", params=RELEASES)
def stored(
    request: pytest.FixtureRequest, unpacked: Callable[[str], StoredNetwork]
) -> StoredNetwork:
    """The network of each release; tests work on copies of its files."""
    return unpacked(request.param)
